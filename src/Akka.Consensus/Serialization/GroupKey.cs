using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using System.Security.Cryptography;
using System.Text;
using Akka.Configuration;
using Google.Protobuf;

namespace Akka.Consensus.Serialization;

/// <summary>
/// The secret key shared by the members of a cluster (<c>akka.consensus.group-key</c>). A message sealed with it (AES-256-GCM) certainly
/// comes from a member, and nobody else can read it. Thread-safe.
/// </summary>
/// <remarks>
/// Each process encrypts with its own key, derived from the shared key and a random salt that it sends along. So it only has to count its
/// messages to never reuse a nonce. An attacker can resend a sealed message, which does no more harm than a network that duplicates and
/// delays messages.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "It is a serializer's, and so there until its process ends.")]
internal sealed class GroupKey
{
    /// <summary>The environment variable that can contain the key instead of the configuration, so that it need not be in a file.</summary>
    public const string Variable = "AKKA_CONSENSUS_GROUP_KEY";

    private const string AcceptedVariable = "AKKA_CONSENSUS_ACCEPTED_GROUP_KEY";
    private const int SaltSize = 16;
    private const int CountSize = sizeof(long);
    private const int TagSize = 16;
    private const int Overhead = SaltSize + CountSize + TagSize;
    private const int NonceSize = 12;

    // One for each process that sends to this one, and a few for their previous incarnations.
    private const int MaxCiphers = 1024;

    // The first is that of the exact text, and seals.
    private readonly byte[][] _keys;
    private readonly byte[] _salt = RandomNumberGenerator.GetBytes(SaltSize);
    private readonly AesGcm _own;
    private readonly ConcurrentDictionary<UInt128, AesGcm> _others = new();
    private long _count;

    /// <param name="text">The shared text, from which the key is derived.</param>
    /// <param name="accepted">The text of a second key, which only decrypts; empty for none.</param>
    public GroupKey(string text, string accepted = "")
    {
        string[] texts = string.IsNullOrWhiteSpace(accepted) ? [text] : [text, accepted];
        _keys = [.. texts.SelectMany(each => Core.AcceptedSecret.FormsOf(each)).Distinct()
            .Select(form => SHA256.HashData(Encoding.UTF8.GetBytes(form)))];
        _own = CipherOf(_keys[0], _salt);
    }

    /// <summary>
    /// The text that the members share, from the configuration or else from the environment variable; empty if there is none.
    /// </summary>
    /// <param name="system">The configuration of a whole ActorSystem.</param>
    public static string TextOf(Config system) => TextOf(system, "group-key", Variable);

    /// <summary>The keys of an ActorSystem; null if it has no group key.</summary>
    public static GroupKey? Of(Config system) =>
        TextOf(system) is { Length: > 0 } text ? new GroupKey(text, AcceptedTextOf(system)) : null;

    public static string AcceptedTextOf(Config system) => TextOf(system, Secrets.AcceptedKey, AcceptedVariable);

    /// <summary>Encrypts a message. Decrypting it proves that the sender has the key.</summary>
    public byte[] Seal(IMessage message)
    {
        var payload = new byte[Overhead + message.CalculateSize()];
        var content = payload.AsSpan(Overhead);
        message.WriteTo(content);
        _salt.CopyTo(payload, 0);
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(SaltSize), Interlocked.Increment(ref _count));
        Span<byte> nonce = stackalloc byte[NonceSize];
        payload.AsSpan(SaltSize, CountSize).CopyTo(nonce);
        lock (_own)
            _own.Encrypt(nonce, content, content, payload.AsSpan(SaltSize + CountSize, TagSize));
        return payload;
    }

    /// <summary>Decrypts and parses a message. Null if it was sealed with another key or has been changed.</summary>
    /// <exception cref="SerializationException">The input is too short to be a sealed message.</exception>
    public T? Open<T>(ReadOnlySpan<byte> payload, Func<ReadOnlySpan<byte>, T> parse)
        where T : class
    {
        if (payload.Length < Overhead)
            throw new SerializationException($"The encrypted message has {payload.Length} bytes, but needs at least {Overhead}.");
        var buffer = ArrayPool<byte>.Shared.Rent(payload.Length - Overhead);
        var message = buffer.AsSpan(0, payload.Length - Overhead);
        try
        {
            return TryDecrypt(payload, message) ? parse(message) : null;
        }
        finally
        {
            message.Clear(); // the application shares the pool
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private bool TryDecrypt(ReadOnlySpan<byte> payload, Span<byte> message)
    {
        var salt = BinaryPrimitives.ReadUInt128LittleEndian(payload);
        if (_others.TryGetValue(salt, out var known))
            return TryDecrypt(known, payload, message);
        foreach (var key in _keys)
        {
            var cipher = CipherOf(key, payload[..SaltSize]);
            if (TryDecrypt(cipher, payload, message))
            {
                Keep(salt, cipher);
                return true;
            }

            cipher.Dispose();
        }

        return false;
    }

    private static string TextOf(Config system, string key, string variable) =>
        system.GetString($"akka.consensus.{key}", "") is { Length: > 0 } text ? text : Environment.GetEnvironmentVariable(variable) ?? "";

    private static bool TryDecrypt(AesGcm cipher, ReadOnlySpan<byte> payload, Span<byte> message)
    {
        Span<byte> nonce = stackalloc byte[NonceSize];
        payload.Slice(SaltSize, CountSize).CopyTo(nonce);
        try
        {
            lock (cipher)
                cipher.Decrypt(nonce, payload[Overhead..], payload.Slice(SaltSize + CountSize, TagSize), message);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    /// <summary>Called only for messages sealed with the right key, so that nobody else can fill the memory.</summary>
    private void Keep(UInt128 salt, AesGcm cipher)
    {
        if (_others.Count >= MaxCiphers)
            _others.Clear(); // ciphers in use stay valid
        _others.TryAdd(salt, cipher);
    }

    private static AesGcm CipherOf(byte[] key, ReadOnlySpan<byte> salt) => new(HMACSHA256.HashData(key, salt), TagSize);
}
