namespace Akka.Consensus.Simulation.Wire;

/// <summary>What came of many inputs.</summary>
/// <param name="Inputs">How many were tried.</param>
/// <param name="Read">How many were read as a message.</param>
/// <param name="Refused">How many were refused as what cannot be read.</param>
/// <param name="Broken">What was neither, with the input in hexadecimal digits.</param>
internal sealed record FuzzResult(long Inputs, long Read, long Refused, IReadOnlyList<string> Broken);

/// <summary>
/// Gives mutated messages to all that reads bytes from other processes: fields with extreme values, bytes flipped, cut, doubled, moved, put
/// together. Each is read, or refused by the exception for what cannot be read. Nothing else may come of it.
/// </summary>
/// <remarks>Everything follows from the seed.</remarks>
internal sealed class Fuzzer
{
    private const int MaxBroken = 10;

    private readonly Prng _random;
    private readonly IReadOnlyList<FuzzTarget> _targets = FuzzTarget.All();

    public Fuzzer(ulong seed) => _random = new Prng(seed, RandomStream.Network);

    public FuzzResult Run(long inputs, CancellationToken cancellation = default)
    {
        var (read, refused, done) = (0L, 0L, 0L);
        var broken = new List<string>();
        for (; done < inputs && broken.Count < MaxBroken && !cancellation.IsCancellationRequested; done++)
        {
            // What is told most, and to most, is tried most.
            var target = _random.Percent(60) ? _targets[0] : _random.Pick(_targets);
            var bytes = Mutated(target);
            try
            {
                target.Read(bytes);
                read++;
            }
            catch (Exception refusal) when (refusal.GetType() == target.Refusal)
            {
                refused++;
            }
            catch (Exception escaped)
            {
                broken.Add($"{escaped.GetType().Name}: {escaped.Message} at {target.Name} {Convert.ToHexString(bytes)}");
            }
        }

        return new FuzzResult(done, read, refused, broken);
    }

    private byte[] Mutated(FuzzTarget target)
    {
        var bytes = (byte[])_random.Pick(target.Inputs).Clone();
        for (var mutations = _random.Between(0, 4); mutations > 0; mutations--)
            bytes = Mutate(bytes);
        return bytes;
    }

    private byte[] Mutate(byte[] bytes)
    {
        var at = (int)_random.Below(bytes.Length + 1);
        switch (_random.Below(8))
        {
            case 0 when at < bytes.Length:
                bytes[at] ^= (byte)(1 << (int)_random.Below(8));
                return bytes;
            case 1 when at < bytes.Length:
                bytes[at] = (byte)_random.Next();
                return bytes;
            case 2:
                return bytes[..at];
            case 3:
                return bytes[at..];
            case 4:
                return [.. bytes[..at], .. Varint(), .. bytes[at..]];
            case 5 when at < bytes.Length:
                return [.. bytes[..at], .. Varint(), .. bytes[(at + 1)..]];
            case 6:
                var other = _random.Pick(_random.Pick(_targets).Inputs);
                return [.. bytes[..at], .. other[(int)_random.Below(other.Length + 1)..]];
            default:
                var end = at + (int)_random.Below(bytes.Length - at + 1);
                return [.. bytes[..end], .. bytes[at..]];
        }
    }

    /// <summary>A number as protobuf writes it, small ones and large ones alike often.</summary>
    private byte[] Varint()
    {
        var rest = _random.Next() >> (int)_random.Below(64);
        var written = new List<byte>();
        for (; rest >= 0x80; rest >>= 7)
            written.Add((byte)(rest | 0x80));
        written.Add((byte)rest);
        return [.. written];
    }
}
