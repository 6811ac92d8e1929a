using System.Data.Common;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Transactions.Runtime;

namespace Akka.Consensus.Transactions;

/// <summary>Applies the <see cref="DurabilityCheck"/> to a database of participants, and remembers its result. Thread-safe.</summary>
/// <remarks>
/// Any finding refuses the first use, when there is no transaction to finish. Afterwards participants start, and a finding degrades health.
/// If a crash could lose a commit, they also vote no. The check is repeated only while they vote, or while a finding lasts.
/// </remarks>
internal abstract class DatabaseWatch(ActorSystem system, string subject, DurabilityCheck check)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly ParticipantProblems _problems = ParticipantProblems.Of(system);
    private readonly Lock _gate = new();
    private Task _running = Task.CompletedTask;
    private long _dueAt = long.MaxValue;

    // Null until the database has responded.
    private volatile Verdict? _verdict;

    // Null until a finding has made it matter. The search may read a whole table, so it is not repeated.
    private bool? _isUsed;

    /// <summary>The latest finding, as sentences; null for none.</summary>
    public string? Problem => _verdict?.Problem;

    /// <summary>Why a participant without a history of its own must not start; null if it may.</summary>
    public string? FirstUseRefusal => _verdict is { IsFirstUse: true } verdict ? verdict.Problem : null;

    /// <summary>Whether a finding degrades health.</summary>
    public bool Degrades { private get; init; } = true;

    /// <summary>Whether the database's settings can change while it runs.</summary>
    public bool IsServer { private get; init; } = true;

    /// <summary>Whether no participant of this process uses the database any more.</summary>
    protected virtual bool IsClosed => system.WhenTerminated.IsCompleted;

    /// <summary>A test's database often syncs nothing, and the voters of development mode lose their own votes too.</summary>
    public static bool Applies(ActorSystem system) =>
        !Consensus.Get(system).Settings.IsForDevelopment && !system.Settings.Setup.Get<TestKitSetup>().HasValue;

    /// <summary>Completes when the database has been checked once. It fails in an outage, and the next call tries again.</summary>
    public Task CheckOnceAsync() => _verdict is null ? Begin() : Task.CompletedTask;

    /// <summary>Repeats the check in the background if its result is old.</summary>
    public void Refresh()
    {
        if (Clock.Now.Ticks >= Volatile.Read(ref _dueAt))
            _ = Begin();
    }

    /// <summary>Call it before each vote.</summary>
    /// <exception cref="InvalidOperationException">A crash of the database could lose the vote.</exception>
    public void RequireDurable()
    {
        Refresh();
        if (_verdict is { IsLoss: true } verdict)
            throw new InvalidOperationException(verdict.Problem);
    }

    /// <summary>Blocks, for a limited time.</summary>
    protected abstract T Use<T>(Func<DbConnection, T> use);

    /// <summary>Whether any participant has stored something there. One that is refused at the first use stores nothing.</summary>
    protected abstract bool HasBeenUsed(DbConnection connection);

    private static bool IsOutage(Exception failure) => JournalScan.IsOutage(failure) || failure.GetBaseException() is SocketException;

    private Task Begin()
    {
        lock (_gate)
        {
            if (!_running.IsCompleted)
                return _running;
            Volatile.Write(ref _dueAt, long.MaxValue);
            return _running = Task.Factory.StartNew(Check, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    private void Check()
    {
        var known = Problem;
        var verdict = _verdict = IsClosed && _verdict is not null ? new Verdict() : Judge();
        if (Degrades && verdict.Problem is { } problem)
            _problems.Report(problem, degrades: true);
        if (known is not null && known != verdict.Problem)
            _problems.Resolve(known);

        // A refused participant casts no vote that would repeat the check.
        if (verdict.Problem is not null)
            _ = Task.Delay(Interval).ContinueWith(_ => Begin(), TaskScheduler.Default);
        else if (IsServer)
            Volatile.Write(ref _dueAt, (Clock.Now + Interval).Ticks);
    }

    private Verdict Judge()
    {
        try
        {
            var isUsed = _isUsed;
            var verdict = Use(connection => Inspect(connection, isUsed));
            _isUsed = !verdict.IsFirstUse;
            return verdict;
        }
        catch (Exception failure) when (!IsOutage(failure))
        {
            // Participants also work with drivers and servers that cannot run the check.
            _problems.Report($"{subject} cannot be checked ({ConnectionMistakes.WordsOf(failure)}). Make sure that it keeps each "
                + "commit.", degrades: false);
            return _verdict ?? new Verdict();
        }
        catch (Exception) when (_verdict is not null)
        {
            return _verdict;
        }
    }

    private Verdict Inspect(DbConnection connection, bool? isUsed)
    {
        var loss = check.FindLoss(connection);
        return (loss ?? check.FindRisk(connection)) is not { } finding ? new Verdict()
            : new Verdict($"{subject} {finding}", IsLoss: loss is not null, IsFirstUse: !(isUsed ?? MayHaveBeenUsed(connection)));
    }

    /// <summary>If the search is denied or takes too long, a refusal would be a guess.</summary>
    private bool MayHaveBeenUsed(DbConnection connection)
    {
        try
        {
            return HasBeenUsed(connection);
        }
        catch (DbException) when (connection.State == System.Data.ConnectionState.Open)
        {
            return true;
        }
    }

    private sealed record Verdict(string? Problem = null, bool IsLoss = false, bool IsFirstUse = false);
}
