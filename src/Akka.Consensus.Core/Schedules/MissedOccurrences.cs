namespace Akka.Consensus;

/// <summary>Which occurrences a scheduled job runs after a time in which it could not run.</summary>
public enum MissedOccurrences
{
    /// <summary>Only the latest one, once.</summary>
    Latest,

    /// <summary>All of them, in order, one after the other.</summary>
    All,

    /// <summary>None. An occurrence is missed if it was due before the replica started, or more than a minute ago.</summary>
    None,
}
