using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>
/// One run in which a participant is down for minutes, while ever more transactions wait for it in each possible way. It counts all
/// messages with some of them, and again with four times as many. Then the participant returns, and all must end.
/// </summary>
internal sealed class SilenceRun : Observer
{
    public const string Oracle = "silence";

    private const string Silent = "p1";
    private const string Partner = "p2";

    // Of each kind: enough to use up every budget for repeats.
    private const int Few = 50;
    private const long SettleTime = 40 * Schedule.Second;
    private const long CountTime = 16 * Schedule.Second;

    private readonly Shop _shop;
    private readonly RequestsPlan _plan;
    private int _messages;
    private bool _crashesAtDecision;

    public SilenceRun(RunRequest request, RequestCores cores, Func<CommitSettings, CommitSettings>? change = null)
    {
        _plan = new RequestsPlan(TransactionsPlan.None with
        {
            Protocol = request.Seed % 100 < 50 ? CommitProtocol.PaxosCommit : CommitProtocol.TwoPhase,
            Participants = 2,
            Settings = change?.Invoke(new CommitSettings()) ?? new CommitSettings(),
        });
        _shop = new Shop((request with { Oracles = Oracles.AllBut("AC3") }).NewWorld(_plan.Commit.Faults), _plan, cores);
        _shop.Bank.Group.Observers.Add(this);
    }

    private World World => _shop.Bank.World;

    private Node SilentNode => _shop.Bank.Participant(Silent).Node;

    private int Attempts => _shop.Oracles.Calls.Sum(call => call.Attempts.Count);

    public RunResult Run(ulong seed) => RunResult.Of(seed, World, [$"{_plan.Commit.Protocol}: {Silent} is down for minutes"], Play,
        () => _shop.Oracles.Calls.Count(call => call.Outcome is not null));

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        _messages++;
        if (!_crashesAtDecision || message is not Decide)
            return;
        _crashesAtDecision = false;
        World.Schedule.After(0, () => SilentNode.Crash());
    }

    private void Play()
    {
        foreach (var node in World.All)
            node.Start();
        World.Pass(Schedule.Second);
        var few = CountWith(Few);
        var many = CountWith(3 * Few);
        World.Trace.Note("silence", $"{few} messages with few transactions, and {many} with four times as many");
        if (many > few * 1.25)
            World.Violate(Oracle, $"four times as many transactions raise the messages from {few} to {many}");

        SilentNode.Start();
        World.Liveness.Demand(RequestOracles.CallsEnd, 60 * Schedule.Second, () => !_shop.Pending.Any(),
            missing: () => $"{_shop.Pending.First()} has not returned");
        World.RunUntilLive();
    }

    /// <summary>Adds transactions of each kind, and counts the messages when they have settled.</summary>
    private int CountWith(int count)
    {
        // Commits that the participant has voted for, and does not acknowledge.
        _crashesAtDecision = SilentNode.IsUp;
        Begin(count, CallKind.Commit, TimeSpan.FromSeconds(1));
        World.Pass(Schedule.Second);
        Begin(3 * count, CallKind.Commit, TimeSpan.MaxValue);
        Begin(count, CallKind.Execute, TimeSpan.MaxValue);
        Begin(count, CallKind.FindOutcome, TimeSpan.MaxValue);
        World.Pass(SettleTime);
        var (messages, attempts) = (_messages, Attempts);
        World.Pass(CountTime);
        if (Attempts > attempts)
            World.Violate(Oracle, $"{Attempts - attempts} further attempts take the keys of {Partner}");
        return _messages - messages;
    }

    /// <summary>They only read, so that none waits for another.</summary>
    private void Begin(int count, CallKind kind, TimeSpan timeout)
    {
        for (var i = 0; i < count; i++)
        {
            var request = new Request((ulong)_shop.NextNumber(), 0, kind != CallKind.Commit, [(Silent, new("a")), (Partner, new("a"))]);
            _shop.Begin(_shop.Clients[0], new Call(request, kind, timeout));
        }
    }
}
