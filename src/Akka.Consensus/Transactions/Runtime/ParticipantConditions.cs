using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Internals;
using Subject = Akka.Consensus.Transactions.Runtime.ParticipantCondition.Subject;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// The conditions of this process's participants. Health, the lists of transactions and the callers all read them here, so they agree.
/// Thread-safe.
/// </summary>
internal sealed class ParticipantConditions(ExtendedActorSystem system) : IExtension
{
    // For those with a problem, and again for the others, which callers can cause at will. The latest are kept.
    private const int Capacity = 1000;
    private const int MaxListed = 3;
    private const int MaxProblemLength = 800;

    // A journal that hangs fails only after a timeout of 10 s or more. One that works has responded by now.
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(1);

    private readonly List<ParticipantCondition> _conditions = [];
    private readonly ConcurrentDictionary<(string Plugin, bool IsWrite), TimeSpan> _journalsWorkedAt = [];

    // At most one entry for each running participant.
    private readonly ConcurrentDictionary<IActorRef, (string Name, bool IsWrite, TimeSpan Since)> _waits = [];
    private readonly Lock _lock = new();

    /// <summary>The sentences that degrade health. Thousands of entities may share a problem, so only the first are named.</summary>
    public List<string> Problems
    {
        get
        {
            var all = Current().FindAll(condition => condition.Degrades).DistinctBy(c => (c.PersistenceId, c.About)).ToList();
            List<string> listed = [.. all.Take(MaxListed).Select(condition => PlainText.Shorten(condition.Problem!, MaxProblemLength))];
            if (all.Count > MaxListed)
                listed.Add($"At least {all.DistinctBy(c => c.PersistenceId).Count()} participants have problems. The log names them.");
            return listed;
        }
    }

    public static ParticipantConditions Of(ActorSystem system) => SystemExtension<ParticipantConditions>.Of(system, s => new(s));

    /// <summary>Replaces the participant's condition about the same subject.</summary>
    public void Report(ParticipantCondition condition)
    {
        lock (_lock)
        {
            var before = _conditions.Find(known => known.Name == condition.Name && known.About == condition.About);
            End(condition);
            _conditions.Add(before?.IsLasting == condition.IsLasting ? condition with { Times = before.Times + 1 } : condition);
            if (_conditions.Count(IsAlike) > Capacity)
                _conditions.RemoveAt(_conditions.FindIndex(IsAlike));
        }

        bool IsAlike(ParticipantCondition other) => other.Problem is null == condition.Problem is null;
    }

    /// <summary>Takes the failure of any actor's constructor. A stopped actor has lost its type, so it may be a participant.</summary>
    public void ReportFailedCreation(IActorRef actor, Exception cause)
    {
        if (actor.IsRemote())
            return;
        var name = MovableParticipants.NameOf(actor)
            ?? ParticipantSupervision.PathOf(actor).ToStringWithAddress(system.Provider.DefaultAddress);
        Report(new(name, Subject.Refusal, actor) { Cause = ParticipantFailures.Describe("cannot be created", cause), IsLasting = true });
    }

    /// <summary>Ends the condition of an actor or of its predecessor. Another running actor with its id keeps its own.</summary>
    /// <param name="like">Has the participant and the subject.</param>
    public void End(ParticipantCondition like)
    {
        lock (_lock)
            _conditions.RemoveAll(known => known.About == like.About && (known.Name == like.Name || IsOfPredecessor(known)));

        bool IsOfPredecessor(ParticipantCondition known) =>
            known.PersistenceId is not null && known.PersistenceId == like.PersistenceId && known.Reporter.HasStopped();
    }

    /// <summary>A participant waits for its recovery, or for its oldest write, from now on.</summary>
    public void BeginWait(IActorRef actor, string name, bool isWrite) => _waits[actor] = (name, isWrite, Clock.Now);

    public void EndWait(IActorRef actor) => _waits.TryRemove(actor, out _);

    /// <summary>Some participant has recovered from this journal plugin, or has written to it.</summary>
    public void JournalWorked(string plugin, bool isWrite) => _journalsWorkedAt[(plugin, isWrite)] = Clock.Now;

    public bool HasJournalWorked(string plugin, bool isWrite, TimeSpan since) =>
        _journalsWorkedAt.TryGetValue((plugin, isWrite), out var at) && at > since;

    /// <summary>Why calls to a participant should fail instead of waiting; null if they should wait.</summary>
    public string? FindLasting(string name)
    {
        lock (_lock)
            return _conditions.FindLast(condition => condition.Name == name && condition.FailsCalls)?.Cause;
    }

    /// <summary>
    /// Why participants do not vote, the latest first. An outage may affect thousands, so one of each family comes before all others.
    /// </summary>
    public List<ParticipantFault> ListBlocking(int count)
    {
        var failed = Current().Where(condition => condition.Blocks).Reverse()
            .Select(condition => new ParticipantFault(condition.Name, condition.Cause) { IsOfJournal = !condition.IsLasting });
        var slow = _waits.Select(wait => wait.Value).Where(wait => Clock.Now - wait.Since >= SlowAfter).Select(wait =>
            new ParticipantFault(wait.Name, wait.IsWrite ? "waits for a write to its journal" : "is still recovering from its journal")
            {
                IsOfJournal = true,
            });
        var all = failed.Concat(slow).Where(fault => PlainText.IsValid(fault.Name, Transaction.MaxNameLength))
            .DistinctBy(fault => fault.Name).ToList();
        return [.. all.Where(fault => fault.IsOfJournal).DistinctBy(fault => CallQueue.FamilyOf(fault.Name)).Union(all).Take(count)];
    }

    private List<ParticipantCondition> Current()
    {
        lock (_lock)
        {
            _conditions.RemoveAll(condition => condition.IsOver());
            return [.. _conditions];
        }
    }
}
