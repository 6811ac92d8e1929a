using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>
/// One run of requests. After the faults, each client writes all keys. The load continues until those calls and all earlier ones have
/// ended, so a call that starves is noticed.
/// </summary>
internal sealed class RequestsRun
{
    private const int MaxPending = 4;
    private const long EndsWithin = 60 * Schedule.Second;

    private readonly RequestsPlan _plan;
    private readonly Shop _shop;
    private readonly List<Request> _repeatable = [];
    private bool _isClosed;

    public RequestsRun(RunRequest request, RequestCores cores)
    {
        var plan = RequestsPlan.Draw(new Prng(request.Seed, RandomStream.Plan));
        _plan = plan with { Commit = plan.Commit with { Faults = request.Changes.Apply(plan.Commit.Faults) } };
        _shop = new Shop(request.NewWorld(Commit.Faults), _plan, cores);
    }

    private TransactionsPlan Commit => _plan.Commit;

    private World World => _shop.Bank.World;

    private Prng Random => _shop.Random;

    private string AllKeys => "ABCDEFGH"[.._plan.Keys];

    public RunResult Run(ulong seed) =>
        RunResult.Of(seed, World, _plan.Describe(), Play, () => _shop.Oracles.Calls.Count(call => call.Outcome is not null));

    private void Play()
    {
        var faults = new FaultInjector(World, new TransactionsRun.Model(_shop.Bank));
        faults.Start();
        faults.Begin();
        var expiry = new ExpiryOracles(_shop);
        _shop.Bank.Group.Observers.Add(expiry);
        _shop.Bank.Group.Observers.AddRange([new EarlyReads(_shop), new TornBatches(_shop)]);
        _shop.Clients.ForEach(client => Repeat(Commit.ThinkMax * (_plan.IsHot ? 3 : 1), () =>
        {
            for (var burst = _plan.IsHot ? MaxPending : 1; burst > 0; burst--)
                Submit(client);
        }));
        _shop.Resources.ForEach(resource => Repeat(4 * Schedule.Second,
            () => resource.Host.Call<IRole>((_, _, effects) => effects.Persist(resource.CheckpointOf(resource.Host.Participant!)))));
        Repeat(4 * Schedule.Second, ReportFalseFault);
        foreach (var entity in _shop.Resources.OfType<Entity>().Where(_ => _plan.CommandPause > 0))
            Repeat(_plan.CommandPause, () => SubmitCommand(entity));
        if (_plan.HasMoves && _plan.Databases < Commit.Participants)
        {
            var moves = new ParticipantMoves(_shop.Bank, Random)
            {
                Names = [.. Commit.ParticipantNames.Skip(_plan.Databases)],
                DivertsOnlyLookups = Random.Percent(40),
            };
            _shop.Bank.Group.Observers.Add(moves);
            moves.Begin();
        }

        World.PassUntil(Commit.Faults.FaultyTime);
        faults.Heal();
        foreach (var client in _shop.Clients)
        {
            var parts = Shuffled(Commit.ParticipantNames).Select(name => (name, new Access(AllKeys)));
            var request = new Request((ulong)_shop.NextNumber(), 0, IsRepeatable: false, [.. parts]);
            _shop.Begin(client, new Call(request, CallKind.Execute, TimeSpan.MaxValue));
        }

        var healedAt = World.Schedule.Now;
        Await(() => _shop.Pending.Where(call => call.Start <= healedAt).Select(call => $"{call} has not returned under load")
            .Concat(WaitingCommands(healedAt)));
        _isClosed = true;
        Await(() => _shop.Pending.Select(call => $"{call} has not returned").Concat(_shop.Resources.SelectMany(r => Remains(r.Host)))
            .Concat(WaitingCommands(long.MaxValue)));
        expiry.AwaitSmallEntities();
        _shop.Oracles.CheckHistory(_shop.Resources);
    }

    private IEnumerable<string> Remains(RoleHost host) => host.Participant is not { } core ? [$"{host.Name} is down"]
        : core.Branches.Concat(core.Queue.Claims.Select(claim => claim.Branch))
            .Select(branch => $"{host.Name} is {branch.State} in {branch.Transaction.Id}")
            .Concat(AllKeys.Where(key => core.Keys.HolderOf($"{key}") is not null).Select(key => $"{host.Name} holds {key}"));

    private IEnumerable<string> WaitingCommands(long begunUntil) => _shop.Resources.OfType<Entity>()
        .SelectMany(entity => entity.Commands.Pending).Where(command => command.Start <= begunUntil)
        .Select(command => $"{command.Id} has not run");

    private void SubmitCommand(Entity entity)
    {
        if (entity.Host.Core is not null && entity.Commands.Pending.OfType<EntityCommands.Command>().Count() < MaxPending)
            entity.Commands.Submit(new EntityCommands.Command($"command-{_shop.NextNumber()}", NewAccess(), World.Schedule.Now));
    }

    private void Await(Func<IEnumerable<string>> missing)
    {
        World.Liveness.Demand(RequestOracles.CallsEnd, EndsWithin, () => !missing().Any(),
            missing: () => string.Join("; ", missing().Take(5)));
        World.RunUntilLive();
    }

    private void Repeat(long longestPause, Action action) => World.Schedule.After(Random.Between(1, longestPause), () =>
    {
        if (_isClosed)
            return;
        action();
        Repeat(longestPause, action);
    });

    /// <summary>A voter then gives up aborts, and delays commits, for a participant that may well have voted.</summary>
    private void ReportFalseFault()
    {
        if (World.Faults.IsOver || !Random.Percent(Commit.Refusals))
            return;
        var voter = _shop.Bank.Coordinators(Random.Pick(Commit.NodeIds));
        var faults = new FaultsFound([Random.Pick(Commit.ParticipantNames)]);
        voter.Call<CoordinatorRole>((core, now, effects) => core.Receive(now, voter.Address, faults, effects));
    }

    private void Submit(RoleHost client)
    {
        if (!World.Faults.IsOver && Random.Percent(_plan.Cancellations)
            && (client.Core as Caller)?.Pending.FindLast(call => call.Request.IsRepeatable) is { } running
            && client.Call<Caller>((caller, now, effects) => caller.Cancel(now, running, effects)))
        {
            _shop.Begin(Random.Pick(_shop.Clients), new Call(running.Request, CallKind.Execute, Commit.Timeout / Random.Pick([1, 20])));
            return;
        }

        if (client.Core is not Caller { Pending.Count: < MaxPending })
            return;
        var timeout = Random.Pick([Commit.Timeout, TimeSpan.MaxValue]);
        if (_repeatable.Count > 0 && Random.Percent(_plan.Repeats))
            _shop.Begin(client, new Call(Earlier(), Random.Percent(Commit.Questions) ? CallKind.FindOutcome : CallKind.Execute, timeout));
        else if (Random.Percent(_plan.PlainCommits))
            _shop.Begin(client, new Call(NewRequest(isRepeatable: false), CallKind.Commit, Commit.Timeout));
        else
            _shop.Begin(client, new Call(NewRequest(Random.Percent(70)), CallKind.Execute, timeout));
    }

    private Request Earlier() => _repeatable[^(int)Random.Between(1, Math.Min(Random.Pick([1, 5, int.MaxValue]), _repeatable.Count))];

    private Request NewRequest(bool isRepeatable)
    {
        var number = (ulong)_shop.NextNumber();
        var key = isRepeatable && _repeatable.Count > 0 && Random.Percent(Commit.Reuses) ? Earlier().Key : number;
        var names = Shuffled(Commit.ParticipantNames).Take((int)Random.Between(1, 4));
        if (_plan.HasShop)
            names = names.Take(Random.Percent(20) ? 1 : 0).Union([Commit.ParticipantNames[^1]]);
        var request = new Request(key, number, isRepeatable, [.. names.Select(name => (name, NewAccess()))]);
        if (isRepeatable && (!_plan.HasShop || request.Parts.Count > 1))
            _repeatable.Add(request);
        return request;
    }

    private Access NewAccess()
    {
        var letters = Shuffled(AllKeys).Take(Random.Pick([1, 1, 2, 3]))
            .Select(key => Random.Percent(Commit.ReadOnlyParticipants) ? char.ToLowerInvariant(key) : key);
        return new Access(string.Concat(letters), Random.Percent(Commit.Refusals) ? 50 : 0);
    }

    private List<T> Shuffled<T>(IEnumerable<T> items) => [.. items.OrderBy(_ => Random.Next())];
}
