using System.Net;
using System.Net.Sockets;
using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Cli;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>What a command leaves behind when it ends.</summary>
public sealed class FinishedCommandSpec
{
    [Theory]
    [InlineData("The journal cannot be read.", "The journal cannot be read. Cause: The disk is gone.")]
    [InlineData("The journal cannot be read (The disk is gone).", "The journal cannot be read (The disk is gone).")]
    [InlineData(null, "The disk is gone.")]
    public void A_failure_should_show_its_innermost_cause_once(string? message, string shown)
    {
        Exception failure = new TypeInitializationException("Disk", new IOException("The disk is gone."));
        if (message is not null)
            failure = new InvalidOperationException(message, new AggregateException(failure));
        var wrapped = new AggregateException(new AggregateException(new TargetInvocationException(failure)));

        Assert.Equal(shown, Cli.Failures.Describe(wrapped));
    }

    [Fact(DisplayName = "A command should announce its end to a node, even if its ActorSystem is too slow to terminate before the exit")]
    public async Task A_command_should_announce_its_end()
    {
        using var node = new TcpListener(IPAddress.Loopback, 0);
        node.Start();
        var contact = new Address("akka.tcp", "consensus", "127.0.0.1", ((IPEndPoint)node.LocalEndpoint).Port);
        var connection = ClusterConnection.Open(new Access([contact], Config.Empty));
        var mayEnd = new TaskCompletionSource<Done>();
        CoordinatedShutdown.Get(connection.System).AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "slow", () => mayEnd.Task);
        using var socket = await node.AcceptSocketAsync().WaitAsync(Patience);
        var received = new byte[4096];
        await socket.ReceiveAsync(received).WaitAsync(Patience);

        await connection.DisposeAsync();

        // The process would exit now, so only what has been sent counts. A node that responds to nothing gets nothing else.
        var count = socket.Poll(TimeSpan.FromSeconds(1), SelectMode.SelectRead) ? await socket.ReceiveAsync(received) : 0;
        mayEnd.SetResult(Done.Instance);
        Assert.Equal(Frames.ShuttingDown.ToByteArray(), received.Take(count).Skip(sizeof(int)));
        await connection.System.WhenTerminated.WaitAsync(Patience);
    }
}
