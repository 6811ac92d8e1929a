using Xunit;

namespace Akka.Consensus.Core.Tests.Leader;

/// <summary>In development, a leader begins by closing all sessions.</summary>
public sealed class ResetSpec
{
    [Fact]
    public void No_command_should_enter_the_log_before_the_reset()
    {
        var node = new LeaderRoleOfThree();
        node.Role.ResetFloor = 1;
        node.Elect();

        node.Ask(LeaderRoleOfThree.Request(1));
        Assert.Equal(0, node.Role.Requests.Count);

        foreach (var member in LeaderRoleOfThree.Members)
            node.Accept(member, 0);
        node.Ask(LeaderRoleOfThree.Request(1));
        Assert.Equal(1, node.Role.Requests.Count);
    }
}
