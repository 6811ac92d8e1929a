using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>The id of an attempt begins with that of its request, so that operators and projections recognize it.</summary>
internal static class AttemptIds
{
    /// <summary>The number of characters of a request's id that are kept.</summary>
    public const int MaxPrefix = 100;

    private const int SuffixLength = 17;

    /// <param name="request">The request's id.</param>
    /// <param name="suffix">A random number, which makes the id unique.</param>
    public static TransactionId Of(TransactionId request, long suffix) =>
        new($"{PlainText.Shorten(request.Value, MaxPrefix)}.{suffix:x16}");

    /// <summary>The id that the caller knows. In events of release 0.6, a long id is cut short.</summary>
    /// <remarks>The first attempt of a generated id has that id itself, which contains no period.</remarks>
    public static TransactionId RequestOf(TransactionId id, RequestTag? request) => request switch
    {
        { LongId: { } whole } => whole,
        not null when id.Value.Length > SuffixLength && id.Value[^SuffixLength] == '.' => new(id.Value[..^SuffixLength]),
        _ => id,
    };
}
