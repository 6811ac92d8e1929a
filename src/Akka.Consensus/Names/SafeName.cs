using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Names;

/// <summary>Converts any text into the name of a lock.</summary>
internal static class SafeName
{
    private const int HashLength = 2 * SHA256.HashSizeInBytes;

    /// <summary>Returns the name itself if it is valid; otherwise its beginning, followed by a hash of all of it.</summary>
    public static string Of(string name)
    {
        var isReserved = LockNames.IsReserved(name);
        return ResourceName.IsValid(name) && !isReserved ? name : Beginning(isReserved ? "_" + name : name) + "#" + Hash(name);
    }

    /// <summary>Like <see cref="Of"/>, for a name of the library's own, whose reserved prefix must stay.</summary>
    public static string OfReserved(string name) => ResourceName.IsValid(name) ? name : Beginning(name) + "#" + Hash(name);

    /// <summary>Cuts between characters, and replaces invalid ones.</summary>
    private static string Beginning(string name)
    {
        var beginning = new StringBuilder();
        var room = ResourceName.MaxBytes - HashLength - 1;
        foreach (var rune in name.EnumerateRunes())
        {
            room -= rune.Utf8SequenceLength;
            if (room < 0)
                break;
            beginning.Append(rune);
        }

        return beginning.ToString();
    }

    /// <summary>Hashes the UTF-16 text: in UTF-8, all halves of surrogate pairs would be the same.</summary>
    private static string Hash(string name)
    {
        var bytes = new byte[sizeof(char) * name.Length];
        for (var i = 0; i < name.Length; i++)
            BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(sizeof(char) * i), name[i]);
        return Convert.ToHexStringLower(SHA256.HashData(bytes));
    }
}
