using System.Text;

namespace Akka.Consensus.Core.Support;

/// <summary>The rules for names of locks and registers.</summary>
internal static class ResourceName
{
    /// <summary>The largest length, in bytes of UTF-8.</summary>
    public const int MaxBytes = 512;

    /// <summary>Whether this is a valid name.</summary>
    public static bool IsValid(string name) => name.Length > 0 && IsBounded(name);

    /// <summary>
    /// Whether this is valid UTF-16 and not too long. It may be empty, unlike a valid name, so that a request can contain it.
    /// </summary>
    public static bool IsBounded(string name) => PlainText.IsValid(name, MaxBytes) && Encoding.UTF8.GetByteCount(name) <= MaxBytes;
}
