using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Remoting;
using Akka.Consensus.Serialization;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.Tests.Client;

public sealed class AssociationEndSpec
{
    [Fact]
    public async Task An_association_should_name_the_cause_of_its_end_if_a_write_notices_it_first()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var node = new Address("akka.tcp", "shop", "127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        var client = ClientName.New().Name;
        var packet = new Packet(RoleAddress.Client(client), new StatusQuery(client, 1));
        var received = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var released = new TaskCompletionSource();

        // The thread that reads is kept in this call, so that only a write can notice the end.
        var association = new Association(node, tls: null, message =>
        {
            if (message is Received && received.TrySetResult())
                released.Task.Wait(Patience);
        });
        association.Start();
        using (var peer = await listener.AcceptSocketAsync().WaitAsync(Patience))
        {
            var frames = new OutBuffer();
            frames.Add(Frames.Associate(node).ToByteArray());
            frames.Add(Frames.Of(packet, $"{node}/sender", $"{node}/recipient").ToByteArray());
            peer.Send(frames.Bytes);
            await received.Task.WaitAsync(Patience);
        }

        await UntilAsync(() =>
        {
            association.Send(packet, "/sender", "/recipient");
            return association.EndedAt is not null;
        });
        var problem = association.Problem;
        released.SetResult();

        Assert.Equal("The peer closed the connection.", problem);
    }
}
