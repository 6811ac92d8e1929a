using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>T10: a message that reaches an entity right after a coordinator's early answer sees the commit.</summary>
internal sealed class EarlyReads(Shop shop) : Observer
{
    public const string Oracle = "T10";

    private readonly Dictionary<(string Client, long Number), Transaction> _runs = [];
    private readonly HashSet<TransactionId> _early = [];
    private readonly List<Read> _reads = [];
    private readonly HashSet<(RoleHost, TransactionId)> _overdue = [];

    private sealed record Read(RoleHost Host, Transaction Transaction)
    {
        public (EntityCore<WriteHistory> Core, long Ticket, TimeSpan At)? Entry { get; set; }
    }

    private World World => shop.Bank.World;

    private TimeSpan Limit => shop.Bank.Plan.Settings.MaxAnswerDelay;

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is Run { Request: not null } run)
            _runs[(run.Client.Value, run.Number)] = run.Transaction;
        else if (message is Decide { IsAnswered: true } decide)
            _early.Add(decide.Transaction.Id);
        if (message is not Outcome { Decision: Decision.Commit } commit || !_runs.Remove((to.Name, commit.Number), out var answered)
            || !_early.Contains(answered.Id))
            return;
        foreach (var host in answered.Participants.Select(shop.Bank.Participant))
        {
            _reads.Add(new Read(host, answered));
            World.Schedule.After(0, () => host.Call<IRole>((_, _, _) => { }));
        }
    }

    public override void Stepped(RoleHost role)
    {
        if (role.Core is not Entity.Instance { Core: var core })
            return;
        foreach (var read in _reads.Where(read => read.Host == role).ToList())
        {
            if (read.Entry is not { } entry || entry.Core != core)
                World.Schedule.After(0, () => Enter(read));
            else if (role.Node.Now - entry.At >= Limit)
                _overdue.UnionWith(core.Role.Branches.Where(branch => branch.IsInDoubt).Select(branch => (role, branch.Transaction.Id)));
            if (read.Entry is var (own, ticket, _) && own == core && core.Reads.MayPass(ticket))
                Check(read);
        }
    }

    private void Enter(Read read)
    {
        if (read.Host.Core is not Entity.Instance { Core: var core } || read.Entry?.Core == core)
            return;
        read.Host.Call<IRole>((_, now, effects) =>
        {
            read.Entry = (core, core.Reads.Enter(now, effects), now);
            if (!IsStored(read))
                World.Probes.Hit(RequestProbe.ReadWaitedForACommit);
        });
    }

    private bool IsStored(Read read) => shop.Bank.Facts.Of(read.Transaction).Decided.ContainsKey(read.Host.Address.Name);

    private void Check(Read read)
    {
        _reads.Remove(read);
        if (!IsStored(read) && !World.IsExcused(Excuse.ReadHasWaitedInVain, _overdue.Contains((read.Host, read.Transaction.Id))))
            World.Violate(Oracle, $"{read.Host.Name} handles a message without {read.Transaction.Id}, whose caller has its answer");
    }
}
