using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>T10: a message to an entity right after a caller's answer sees the commit, and no message overtakes another.</summary>
internal sealed class EarlyReads(Shop shop) : Observer
{
    public const string Oracle = "T10";

    private readonly Dictionary<(string Client, long Number), Run> _runs = [];
    private readonly List<Read> _reads = [];

    private sealed record Read(Entity Entity, TransactionId Id)
    {
        public EntityCommands? SentTo { get; set; }
    }

    private World World => shop.Bank.World;

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is Run run)
            _runs[(run.Client.Value, run.Number)] = run;
        if (message is Decide { IsAnswered: true } decide && ResourceOf(to.Name) is Database)
            World.Violate(Oracle, $"the caller of {decide.Transaction.Id} has its answer before the database {to.Name} has the commit");
        if (message is not Outcome { Decision: Decision.Commit } commit || !_runs.Remove((to.Name, commit.Number), out var answered))
            return;
        foreach (var (name, operation) in answered.Transaction.Participants.Zip(answered.Operations))
        {
            if (ResourceOf(name) is not Entity entity || !Access.Of(operation).IsWrite)
                continue;
            _reads.Add(new Read(entity, answered.Transaction.Id));
            World.Schedule.After(0, () => Stepped(entity.Host));
        }
    }

    /// <summary>The caller sends its message again to each new instance.</summary>
    public override void Stepped(RoleHost role)
    {
        if (role.Core is null)
            return;
        foreach (var read in _reads.FindAll(read => read.Entity.Host == role && read.SentTo != read.Entity.Commands))
        {
            read.SentTo = read.Entity.Commands;
            read.SentTo.Submit(new EntityCommands.Query($"read-after-{read.Id}", World.Schedule.Now, state => Check(read, state)));
        }
    }

    private Resource? ResourceOf(string name) => shop.Resources.Find(resource => resource.Host.Address.Name == name);

    private void Check(Read read, WriteHistory state)
    {
        _reads.Remove(read);
        if (!state.Items.Any(write => write.Writer == read.Id))
            World.Violate(Oracle, $"{read.Entity.Host.Name} handles a message without {read.Id}, whose caller has its answer");
    }
}
