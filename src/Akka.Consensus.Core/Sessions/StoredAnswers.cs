using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Sessions;

/// <summary>
/// The answers of one session that its client has not acknowledged, by the number of their request. Requests mostly arrive in order and are
/// acknowledged in order, so a sorted list is cheaper than a tree. Not thread-safe.
/// </summary>
internal sealed class StoredAnswers
{
    // A session may keep room for this many answers, which its footprint includes.
    private const int SpareRoom = 16;

    private readonly List<(long Sequence, Answer Answer)> _answers = [];

    /// <summary>All answers, oldest request first.</summary>
    public IReadOnlyList<(long Sequence, Answer Answer)> All => _answers;

    /// <summary>The answer to a request; null if there is none.</summary>
    public Answer? Find(long sequence) =>
        CountUpTo(sequence) is > 0 and var count && _answers[count - 1].Sequence == sequence ? _answers[count - 1].Answer : null;

    /// <summary>Stores the answer to a request that has none.</summary>
    public void Add(long sequence, Answer answer)
    {
        Invariant.Require(Find(sequence) is null, "a request has two answers");
        _answers.Insert(CountUpTo(sequence), (sequence, answer));
    }

    /// <summary>Removes the answers to all requests up to and including one.</summary>
    /// <returns>Their <see cref="Footprint"/>.</returns>
    public long RemoveUpTo(long sequence)
    {
        var (count, bytes) = (CountUpTo(sequence), 0L);
        for (var i = 0; i < count; i++)
            bytes += Footprint.Of(_answers[i].Answer);
        _answers.RemoveRange(0, count);
        if (_answers.Capacity > SpareRoom + 4 * _answers.Count)
            _answers.Capacity = SpareRoom + _answers.Count;
        return bytes;
    }

    private int CountUpTo(long sequence)
    {
        var (low, high) = (0, _answers.Count);
        if (high == 0 || _answers[high - 1].Sequence <= sequence)
            return high;
        while (low < high)
        {
            var middle = low + (high - low) / 2;
            (low, high) = _answers[middle].Sequence <= sequence ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
