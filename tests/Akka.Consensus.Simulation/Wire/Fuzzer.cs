namespace Akka.Consensus.Simulation.Wire;

/// <summary>The result of fuzzing.</summary>
/// <param name="Inputs">How many were tried.</param>
/// <param name="Read">How many were read as a message.</param>
/// <param name="Refused">How many were refused as unreadable.</param>
/// <param name="Broken">The failures, each with its input in hexadecimal.</param>
internal sealed record FuzzResult(long Inputs, long Read, long Refused, IReadOnlyList<string> Broken);

/// <summary>
/// Feeds mutated messages to all code that reads bytes from other processes: fields with extreme values, and bytes that are flipped,
/// truncated, duplicated, moved or spliced. Each input must be either read, or refused with the exception for unreadable input.
/// </summary>
/// <remarks>The seed determines all inputs.</remarks>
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
            // Packets are sent most often and to the most receivers, so they are tried most often.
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

    /// <summary>A random protobuf varint. Short and long encodings are about equally likely.</summary>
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
