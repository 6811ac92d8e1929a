using Akka.Consensus.Core;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>The system under test for requests: the voters and checkers of a bank, with entities, databases and callers.</summary>
internal sealed class Shop
{
    private long _numbers;

    public Shop(World world, RequestsPlan plan, RequestCores cores)
    {
        var commit = (Plan = plan).Commit;
        Random = new Prng(world.RandomSeed, RandomStream.Applications);
        Bank = new Bank(world, commit with { Participants = 0, Clients = 0, IsOneJournal = true }, cores.Others);
        Oracles = new RequestOracles(Bank, plan.HasMoves);
        foreach (var (index, name) in commit.ParticipantNames.Index())
        {
            var isEntity = index >= plan.Databases;
            Entity? entity = null;
            var host = Bank.Group.Add(commit.AreShared ? world.Nodes[index % commit.Nodes] : world.AddNode(name),
                new RoleAddress(Role.Participant, name), NewCore, _ => { });
            Resources.Add(isEntity ? entity = new Entity(host, Random, plan, cores) : new Database(host, Random, commit.WorkMax));
            Bank.Group.Observers.AddFacts(Resources[^1]);

            IRole NewCore()
            {
                var role = cores.NewParticipant(name, commit.Settings, isEntity);
                return entity?.NewCore(role) ?? role;
            }
        }

        Bank.Group.Observers.AddFacts(Oracles);
        foreach (var id in Enumerable.Range(1, commit.Clients).Select(i => new ClientId($"c{i}")))
            Clients.Add(Bank.Group.Add(world.AddClient(id.Value), RoleAddress.Client(id), () => new Caller(this, id, cores), _ => { }));
    }

    public RequestsPlan Plan { get; }

    public Bank Bank { get; }

    public Prng Random { get; }

    public RequestOracles Oracles { get; }

    public List<Resource> Resources { get; } = [];

    public List<RoleHost> Clients { get; } = [];

    public IEnumerable<Call> Pending => Clients.SelectMany(client => (client.Core as Caller)?.Pending ?? []);

    public long NextNumber() => ++_numbers;

    /// <summary>Does nothing while the client is down or paused.</summary>
    public void Begin(RoleHost client, Call call) => client.Call<Caller>((caller, now, effects) =>
    {
        Oracles.Began(call);
        caller.Begin(now, call, effects);
    });
}
