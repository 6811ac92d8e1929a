using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>The id of a node with a name lives as long as its journal.</summary>
public sealed class NodeIdentitySpec : TestBed
{
    private string Journal => Path.Combine(Folder, "journal.dat");

    [Fact]
    public void The_id_should_stay_with_the_journal_and_change_without_it()
    {
        var first = Start("pod-0");
        Assert.Equal(first, Start("pod-0"));

        File.Delete(Journal);

        Assert.NotEqual(first, Start("pod-0"));
        Assert.StartsWith("pod-0~", first.Value, StringComparison.Ordinal);
    }

    [Fact]
    public void A_removed_node_should_get_a_new_id_and_keep_only_its_last_journal()
    {
        NodeIdentity.MarkRemoved(Folder, Start("pod-0"));
        var second = Start("pod-0");
        NodeIdentity.MarkRemoved(Folder, second);

        Assert.NotEqual(second, NodeIdentity.Resolve("pod-0", Folder));
        Assert.False(File.Exists(Journal));
        Assert.Equal(second.Value, File.ReadAllText(Path.Combine(Assert.Single(Directory.GetDirectories(Folder)), "journal.dat")));
    }

    [Fact]
    public void A_node_that_had_an_id_should_keep_it_as_its_name()
    {
        File.WriteAllText(Journal, "");

        Assert.Equal(new NodeId("node-1"), Start("node-1"));
    }

    [Theory]
    [InlineData("pod-1", "belongs to the node 'pod-0'")]
    [InlineData("pod~0", "without spaces and '~'")]
    public void Another_name_should_be_refused_and_change_nothing(string name, string words)
    {
        var id = Start("pod-0");

        Assert.Contains(words, Assert.Throws<ConsensusConfigurationException>(() => Start(name)).Message, StringComparison.Ordinal);
        Assert.Equal(id, Start("pod-0"));
    }

    private NodeId Start(string name)
    {
        var id = NodeIdentity.Resolve(name, Folder);
        File.WriteAllText(Journal, id.Value);
        return id;
    }
}
