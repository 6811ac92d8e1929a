using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>
/// Tests the simulation kit itself, with a role that persists notes and sends them to another role once they are durable.
/// </summary>
public sealed class KitSpec
{
    private const long Ms = Schedule.Millisecond;

    private static readonly RoleAddress Here = RoleAddress.Acceptor(new NodeId("here"));
    private static readonly RoleAddress There = RoleAddress.Acceptor(new NodeId("there"));

    [Fact(DisplayName = "SendWhenDurable should wait for all earlier writes, and Send should not wait")]
    public void A_message_should_wait_for_the_disk()
    {
        var scene = new Scene(FaultPlan.None with { DiskMax = 50 });
        scene.Start();

        scene.Call(here => here.Write(1));
        Assert.Empty(scene.Left);
        scene.Call(here => here.Say(2));
        Assert.Equal([2], scene.Left);
        scene.World.Pass(20 * Ms);

        Assert.Equal([2, 1], scene.Left);
        Assert.Equal([1, 2], scene.Core(There).Heard.Order());
    }

    [Fact(DisplayName = "Events that arrive during a write should be batched into the next write")]
    public void Writes_should_be_gathered()
    {
        var scene = new Scene(FaultPlan.None);
        scene.Start();
        var durableAt = new Dictionary<int, long>();
        scene.OnDurable = note => durableAt[note] = scene.World.Schedule.Now;

        for (var i = 1; i <= 4; i++)
            scene.Call(here => here.Write(i));
        scene.World.Pass(20 * Ms);

        Assert.True(durableAt[1] < durableAt[2]);
        Assert.Equal([durableAt[2], durableAt[2]], [durableAt[3], durableAt[4]]);
    }

    [Fact(DisplayName = "A crash should keep any prefix of the pending writes, and drop the messages that waited for them")]
    public void A_crash_should_keep_a_prefix()
    {
        var kept = new SortedSet<int>();
        for (var seed = 1UL; seed <= 50; seed++)
        {
            var scene = new Scene(FaultPlan.None, seed);
            scene.Start();
            scene.Call(here => here.Write(1));
            scene.Call(here => here.Write(2));

            scene.Node(Here).Crash();
            scene.World.Pass(20 * Ms);
            scene.Node(Here).Start();

            Assert.Empty(scene.Left);
            Assert.Equal(Enumerable.Range(1, scene.Core(Here).Notes.Count), scene.Core(Here).Notes);
            kept.Add(scene.Core(Here).Notes.Count);
        }

        Assert.Equal([0, 1, 2], kept);
    }

    [Fact(DisplayName = "Rows replaced by a checkpoint should be deleted in steps, and a crash between steps should be safe")]
    public void What_an_event_replaces_should_be_deleted_in_steps()
    {
        var left = new SortedSet<int>();
        for (var seed = 1UL; seed <= 100; seed++)
        {
            var scene = new Scene(FaultPlan.None, seed);
            scene.Start();
            for (var note = 1; note <= 6; note++)
                scene.Call(here => here.Write(note));
            scene.Call(here => here.Replace(7));
            scene.Call(here => here.Write(8));
            scene.World.Pass(scene.World.Random.Between(30, 500) * Ms);
            scene.Node(Here).Crash();
            scene.Node(Here).Start();

            Assert.Equal([7, 8], scene.Core(Here).Notes);
            left.Add(scene.Core(Here).Recovered);
        }

        Assert.Equal([2, 8], [left.Min, left.Max]);
    }

    [Theory(DisplayName = "A shell that reads or deletes rows incorrectly should be detected")]
    [InlineData(typeof(HalfDeletedRowsRefused))]
    [InlineData(typeof(ReplacingRowDeleted))]
    public void A_shell_that_reads_rows_in_a_wrong_way_should_be_found(Type shell)
    {
        var found = false;
        for (var seed = 1UL; seed <= 100 && !found; seed++)
        {
            var scene = new Scene(FaultPlan.None, seed, (Shell)Activator.CreateInstance(shell)!);
            scene.Start();
            for (var note = 1; note <= 6; note++)
                scene.Call(here => here.Write(note));
            scene.Call(here => here.Replace(7));
            scene.World.Pass(scene.World.Random.Between(30, 500) * Ms);
            scene.Node(Here).Crash();
            found = Record.Exception(scene.Node(Here).Start) is ViolationException { Id: "journal" };
        }

        Assert.True(found);
    }

    [Fact(DisplayName = "A node with a wiped disk should start empty, and one with a rolled-back journal should not start")]
    public void What_a_disk_has_lost_should_be_noticed()
    {
        var scene = Started();
        scene.Call(here => here.Write(1));
        scene.World.Pass(20 * Ms);
        var moment = scene.World.Schedule.Now;
        scene.Call(here => here.Write(2));
        scene.World.Pass(20 * Ms);

        Assert.Throws<InvalidOperationException>(scene.Node(Here).Wipe);
        scene.Node(Here).Crash();
        Assert.Equal(1, scene.Node(Here).GoBack(moment));
        scene.Node(Here).Start();
        Assert.False(scene.Node(Here).IsUp);
        Assert.Single(scene.Role(Here).Disk.Durable);
        scene.Node(Here).Wipe();
        scene.Node(Here).Start();

        Assert.Empty(scene.Core(Here).Notes);
        Assert.Equal([true, false], [scene.Node(Here).HasForgotten, scene.Node(There).HasForgotten]);
    }

    [Fact(DisplayName = "Faults should wipe, or leave broken, no more nodes than the protocol tolerates")]
    public void Faults_should_spare_what_a_protocol_needs()
    {
        var (forgetful, broken) = (new SortedSet<int>(), new SortedSet<int>());
        for (var seed = 1UL; seed <= 30; seed++)
        {
            var plan = FaultPlan.None with { Rates = FaultRates.None.With(Fault.WipedDisk, 50 * Ms).With(Fault.LeftBroken, 1_000_000) };
            var scene = new Scene(plan, seed);
            var faults = new FaultInjector(scene.World, new OneWillDo(scene.World));
            faults.Start();
            faults.Begin();
            scene.World.Pass(60 * Ms);
            foreach (var role in new[] { Here, There })
                scene.Role(role).Call<RecordingRole>((core, _, effects) => core.Write(1, effects));
            scene.World.PassUntil(plan.FaultyTime);

            var healthy = faults.Heal();

            forgetful.Add(scene.World.Nodes.Count(n => n.HasForgotten));
            broken.Add(2 - healthy.Count);
        }

        Assert.Equal([0, 1], forgetful);
        Assert.Equal([0, 1], broken);
    }

    [Fact(DisplayName = "A node's roles should crash together, and a role whose disk fails should crash alone and restart")]
    public void A_role_should_die_alone_and_a_node_with_all_its_roles()
    {
        var scene = new Scene(FaultPlan.None);
        var sibling = scene.Group.Add(scene.Node(Here), RoleAddress.Learner(new NodeId("here")), () => new RecordingRole(There));
        scene.Start();
        scene.World.Conditions.Fill(scene.Node(Here).Number, 10 * Ms);

        scene.Call(here => here.Write(1));
        scene.World.Pass(10 * Ms);
        Assert.Null(scene.Role(Here).Core);
        Assert.NotNull(sibling.Core);
        scene.World.Pass(Schedule.Second);
        Assert.NotNull(scene.Role(Here).Core);

        scene.Node(Here).Crash();
        Assert.Null(scene.Role(Here).Core);
        Assert.Null(sibling.Core);
    }

    [Fact(DisplayName = "A message to a paused node should wait, and one on a cut link should be lost")]
    public void Pauses_and_cuts_should_do_what_they_say()
    {
        var scene = new Scene(FaultPlan.None);
        scene.Start();
        var (here, there) = (scene.Node(Here), scene.Node(There));

        there.Pause();
        scene.Call(core => core.Say(1));
        scene.World.Pass(20 * Ms);
        Assert.Empty(scene.Core(There).Heard);
        there.Resume();
        Assert.Equal([1], scene.Core(There).Heard);

        scene.World.Conditions.Cut(here.Number, there.Number, 10 * Ms);
        scene.Call(core => core.Say(2));
        scene.World.Pass(20 * Ms);
        Assert.Equal([1], scene.Core(There).Heard);
        Assert.Equal(1, scene.World.Faults.Counts[Fault.CutMessage]);
    }

    [Fact(DisplayName = "An unmet liveness demand and a message to an unknown address should be violations")]
    public void What_does_not_come_about_should_be_a_violation()
    {
        var scene = new Scene(FaultPlan.None);
        scene.Start();

        scene.World.Liveness.Demand("peace within 1 s", Schedule.Second, () => false, missing: () => "none in sight");

        var unmet = Assert.Throws<ViolationException>(scene.World.RunUntilLive);
        var lost = Assert.Throws<ViolationException>(() => scene.Role(Here).Call<RecordingRole>((_, _, effects) =>
            effects.Send(RoleAddress.Learner(new NodeId("nobody")), new Note(1))));

        Assert.Equal("after faults: peace within 1 s: none in sight", unmet.Message);
        Assert.Equal("address", lost.Id);
    }

    private static Scene Started()
    {
        var scene = new Scene(FaultPlan.None);
        scene.Start();
        return scene;
    }

    private sealed class OneWillDo(World world) : FaultModel(world)
    {
        public override IReadOnlyList<Node> Voters => World.Nodes;

        public override int Quorum => 1;
    }

    private sealed record Note(int Number) : IMessage;

    private record Written(int Number) : IEvent;

    private sealed record Rewritten(int Number) : Written(Number), ICheckpoint;

    private sealed class RecordingRole(RoleAddress other) : IRole
    {
        public List<int> Notes { get; } = [];

        public List<int> Heard { get; } = [];

        public int Recovered { get; private set; }

        public void Write(int note, Effects effects)
        {
            effects.Persist(new Written(note));
            effects.SendWhenDurable(other, new Note(note));
        }

        public void Recover(IEvent stored)
        {
            Recovered++;
            if (stored is ICheckpoint)
                Notes.Clear();
            Notes.Add(((Written)stored).Number);
        }

        public void Start(TimeSpan now, Effects effects)
        {
        }

        public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects) => Heard.Add(((Note)message).Number);

        public Pace Pace => Pace.Busy;

        public void Tick(TimeSpan now, Effects effects)
        {
        }
    }

    /// <summary>The application's interface to a recording role.</summary>
    private sealed class Writer(RecordingRole core, Effects effects)
    {
        public void Write(int note) => core.Write(note, effects);

        public void Replace(int note) => effects.Persist(new Rewritten(note));

        public void Say(int note) => effects.Send(There, new Note(note));
    }

    private sealed class Scene : Observer
    {
        public Scene(FaultPlan plan, ulong seed = 1, Shell? shell = null)
        {
            World = new World(seed, plan, new Trace()) { Shell = shell ?? Shell.Correct };
            Group = new Group(World);
            Group.Observers.Add(this);
            Group.Add(World.AddNode("here"), Here, () => new RecordingRole(There));
            Group.Add(World.AddNode("there"), There, () => new RecordingRole(Here));
        }

        public World World { get; }

        public Group Group { get; }

        public List<int> Left { get; } = [];

        public Action<int>? OnDurable { get; set; }

        public RoleHost Role(RoleAddress address) => Group.Role(address);

        public Node Node(RoleAddress address) => Role(address).Node;

        public RecordingRole Core(RoleAddress address) => (RecordingRole)Role(address).Core!;

        public void Start()
        {
            foreach (var node in World.Nodes)
                node.Start();
        }

        public void Call(Action<Writer> call) =>
            Assert.True(Role(Here).Call<RecordingRole>((core, _, effects) => call(new Writer(core, effects))));

        public override void Sent(RoleHost from, RoleAddress to, IMessage message)
        {
            if (message is Note note)
                Left.Add(note.Number);
        }

        public override void BecameDurable(RoleHost role, IEvent change) => OnDurable?.Invoke(((Written)change).Number);
    }
}
