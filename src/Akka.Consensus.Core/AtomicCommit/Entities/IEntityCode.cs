namespace Akka.Consensus.Core.AtomicCommit.Entities;

/// <summary>The application's side of an entity. No call changes the state that it is given.</summary>
internal interface IEntityCode<TState>
{
    /// <summary>Whether operations on different keys can make each other fail.</summary>
    bool MayInterfere { get; }

    /// <summary>Surrounds all calls for one vote, so that they can be traced.</summary>
    IDisposable Enter(PrepareBranch prepare);

    /// <summary>Reads an operation for a vote, and throws if it is unfit. With an obstacle, the caller is to try again later.</summary>
    object Read(PrepareBranch prepare, out string? obstacle);

    /// <summary>Whether an exception has left the state unusable.</summary>
    bool IsFatal(Exception failure);

    /// <summary>The entity votes no because of an exception.</summary>
    void Failed(TransactionId id, Exception failure);

    /// <summary>The application may change an operation, so each call of the result returns an unused one.</summary>
    /// <param name="operation">The serialized operation.</param>
    /// <param name="read">An object that was read from it before, which is reused if it is immutable; null for none.</param>
    Func<object> ReaderOf(Operation operation, object? read = null);

    /// <summary>Serializes a change outside any transaction. With a refusal, the change must not be stored.</summary>
    (Operation Written, string? Refusal) Write(object operation);

    IReadOnlyList<string> KeysOf(object operation);

    ITrial<TState> BeginTrial(TState state);

    /// <summary>Returns the state after an operation that can no longer be refused. A change outside a transaction has no id.</summary>
    TState Commit(TState state, object operation, TransactionId? id);

    /// <summary>Returns a function that applies a command's events, and returns the state with those of all its calls so far.</summary>
    /// <remarks>A call may change the result of the one before, even if it throws. So many events need only one copy.</remarks>
    Func<IReadOnlyList<object>, TState> BeginEvents(TState state);
}

/// <summary>Tries operations before a vote. Each call begins with the same state.</summary>
internal interface ITrial<out TState>
{
    Vote Check(object operation, out string? reason);

    /// <summary>Whether the no of <see cref="Check"/> uses up the request's id, and its value for the caller; null for none.</summary>
    (bool IsFinal, Operation? Value) DescribeRefusal(Transaction transaction);

    TState Apply(IReadOnlyList<Func<object>> operations);

    /// <summary>Applies the operation if it is a write, and returns the branch's result; null for none.</summary>
    Operation? Run(Branch branch, Func<object> operation, bool isWrite);

    /// <summary>Why one of these sequences of operations cannot be applied; null if all can.</summary>
    string? FindFailure(IReadOnlyList<IEnumerable<Func<object>>> sequences);
}
