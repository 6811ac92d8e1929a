using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Primary;
using Akka.Consensus.Replication.Wire;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>A restarted master does not know whether another copy was promoted in the meantime.</summary>
public sealed class RestartedMasterSpec
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);
    private static readonly Epoch First = new() { Server = "node-1" };

    private readonly Shell _shell = new();
    private readonly CopyRole _master;

    public RestartedMasterSpec()
    {
        _master = new CopyRole("node-1", ["node-1", "node-2", "node-3"], backupInterval: null, Retry, _shell);
        _master.Recover(new MapEvent { Lineage = new Lineage { Epochs = { First } } });
        _master.Tick(Retry);
    }

    [Fact(DisplayName = "A restarted master should serve when all other copies have answered")]
    public void It_should_serve_when_all_have_answered()
    {
        AssertServes(false);
        Answer("node-3", First);
        AssertServes(false);
        Answer("node-2", First);
        AssertServes(true);
    }

    [Fact(DisplayName = "A restarted master should never serve if another copy was promoted")]
    public void It_should_not_serve_after_a_promotion()
    {
        Answer("node-3", First);
        AssertServes(false);
        Answer("node-2", new Epoch { Number = 65, Server = "node-2" });
        AssertServes(false);
    }

    [Fact(DisplayName = "A restarted master should serve without the others if an operator promotes it")]
    public void It_should_serve_if_it_is_promoted()
    {
        _master.Promote(_ => { });

        AssertServes(true);
    }

    [Fact]
    public void It_should_not_count_late_answers_to_the_questions_before_its_restart()
    {
        var next = new CopyRole("node-1", ["node-1", "node-2", "node-3"], backupInterval: null, Retry, new Shell()) { LastQuestion = 100 };
        next.Recover(new MapEvent { Lineage = new Lineage { Epochs = { First } } });
        next.Tick(Retry);

        foreach (var (node, asked) in _shell.Sent)
            next.Receive(Retry, new MapMessage { From = node, Number = asked.Number, Have = new Have { IsFormed = true, Latest = First } });

        Assert.False(next.Serves);
    }

    private void Answer(string node, Epoch latest) => _master.Receive(Retry,
        new MapMessage { From = node, Number = _shell.Sent[node].Number, Have = new Have { IsFormed = true, Latest = latest } });

    private void AssertServes(bool serves)
    {
        MapMessage? written = null;
        _master.Run(new MapCommand { Writes = { new MapWrite { Key = "ada" } } }, answer => written = answer);
        var read = _master.Get(new GetRequest { Key = "ada", IsLatest = true });
        Assert.Equal((serves, serves), (written?.Result is not null, read.Answer is not null));
    }

    private sealed class Shell : ICopyShell
    {
        public Dictionary<string, MapMessage> Sent { get; } = [];

        public void Store(MapEvent stored, Action durable) => durable();

        public void WhenDurable(Action then) => then();

        public void Send(string node, MapMessage message) => Sent[node] = message;

        public void Warn(string text)
        {
        }
    }
}
