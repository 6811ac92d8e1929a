using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Hosting;
using Akka.Consensus.Serialization;
using Akka.Remote.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Security;

/// <summary>What an attacker who can connect must not be able to do.</summary>
public sealed class HardeningSpec
{
    [Theory(DisplayName = "A type named in a remote message should be instantiated by default, but not on a node that refuses JSON")]
    [InlineData(false, "")]
    [InlineData(true, "")]
    [InlineData(true, "akka.actor.serialization-settings.json.allow-stored = on")]
    public async Task A_type_that_a_message_names_should_not_be_created(bool refuses, string further)
    {
        var shipped = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "hocon", "serialization.conf"));
        using var victim = System(refuses ? $"{shipped}\n{further}" : "");
        using var attacker = System("");
        var arrived = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        var target = victim.ActorOf(Props.Create(() => new Target(arrived)));
        var address = ((ExtendedActorSystem)victim).Provider.DefaultAddress;
        var remote = attacker.ActorSelection(target.Path.ToStringWithAddress(address));
        var trap = new Trap { Spring = Guid.NewGuid().ToString() };

        remote.Tell(trap);
        remote.Tell("a message of Akka's own, which comes after the trap");

        Assert.IsType(refuses ? typeof(string) : typeof(Trap), await arrived.Task.WaitAsync(Patience));
        Assert.Equal(refuses ? 1 : 2, Trap.Sprung.Count(s => s == trap.Spring));
        await Task.WhenAll(victim.Terminate(), attacker.Terminate());
    }

    [Fact(DisplayName = "The hardened profile should refuse a type without its own serializer and explain the remedy")]
    public async Task The_hardened_profile_should_refuse_what_has_no_serializer()
    {
        var config = TestHost.ConfigurationOf(akka => akka.WithHardenedSerialization());
        using var system = ActorSystem.Create("hardened", config);

        var serializer = system.Serialization.FindSerializerForType(typeof(Trap));

        Assert.IsType<RefusingSerializer>(serializer);
        var refusal = await system.ActorOf(Props.Create(() => new Writer())).Ask<string>(new Trap(), Patience);
        Assert.Contains("serialization-bindings", refusal, StringComparison.Ordinal);
        Assert.Throws<System.Runtime.Serialization.SerializationException>(
            () => Akka.Consensus.Transactions.Operations.Write((ExtendedActorSystem)system, new Trap()));
        Assert.Equal(1, serializer.Identifier);
    }

    [Theory(DisplayName = "Listening on a non-loopback address should require mutual TLS, and on a voter also a group key")]
    [InlineData(false, "akka.remote.dot-netty.tcp.hostname = 127.0.0.1")]
    [InlineData(false, "akka.remote.dot-netty.tcp.hostname = \"::1\"")]
    [InlineData(false, "akka.remote.dot-netty.tcp.hostname = localhost")]
    [InlineData(false, "akka.remote.dot-netty.tcp { hostname = 10.0.0.1, transport-class = \"Akka.Consensus.Remoting.TcpTransport, "
        + "Akka.Consensus\" }\n"
        + "akka.consensus.tls { certificate = a.pem, authority = b.pem }")]
    [InlineData(false, "akka.remote.dot-netty.tcp.hostname = 10.0.0.1, akka.consensus.allow-plaintext = on")]
    [InlineData(false, "akka.remote.dot-netty.tcp { hostname = 10.0.0.1, transport-class = \"Akka.Consensus.Remoting.TcpTransport, "
        + "Akka.Consensus\" }\n"
        + "akka.consensus { node-id = a, group-key = b, operator-secret = c, tls { certificate = a.pem, authority = b.pem } }")]
    [InlineData(true, "akka.remote.dot-netty.tcp { hostname = 10.0.0.1, transport-class = \"Akka.Consensus.Remoting.TcpTransport, "
        + "Akka.Consensus\" }\n"
        + "akka.consensus { node-id = a, tls { certificate = a.pem, authority = b.pem } }")]
    [InlineData(true, "akka.remote.dot-netty.tcp.hostname = 10.0.0.1")]
    [InlineData(true, "akka.remote.dot-netty.tcp.hostname = \"\"")]
    [InlineData(true, "akka.remote.dot-netty.tcp.hostname = 0.0.0.0")]
    [InlineData(true, "akka.remote.dot-netty.tcp.hostname = db.example")]
    [InlineData(false, "akka.remote.dot-netty.tcp { hostname = 10.0.0.1, enable-ssl = on }")]
    [InlineData(true, "akka.remote.dot-netty.tcp { hostname = 10.0.0.1, enable-ssl = on }\nakka.consensus.node-id = a")]
    [InlineData(true, "akka.remote.dot-netty.tcp { hostname = 10.0.0.1, enable-ssl = on, ssl.suppress-validation = on }")]
    [InlineData(true, "akka.remote.dot-netty.tcp { hostname = 10.0.0.1, enable-ssl = on, ssl.require-mutual-authentication = off }")]
    [InlineData(true, "akka.remote.dot-netty.tcp { hostname = 10.0.0.1, enable-ssl = on, transport-class = \"Other, Other\" }")]
    [InlineData(true, "akka.remote.dot-netty.tcp.hostname = 127.0.0.1, akka.remote.artery.enabled = on")]
    [InlineData(true, "akka.remote.dot-netty.tcp.hostname = 127.0.0.1, akka.consensus.tls { certificate = a.pem, authority = b.pem }")]
    [InlineData(true, "akka.remote.dot-netty.tcp { hostname = 10.0.0.1, transport-class = \"Akka.Consensus.Remoting.TcpTransport, "
        + "Akka.Consensus\" }\n"
        + "akka.consensus.tls { certificate = a.pem }")]
    public void Listening_beyond_this_machine_should_be_refused(bool isRefused, string text)
    {
        var failure = Record.Exception(() => PlaintextListening.Refuse(ConfigurationFactory.ParseString(text)));

        Assert.True(failure is null or ConsensusConfigurationException, failure?.ToString());
        Assert.Equal(isRefused, failure is not null);
    }

    [Fact(DisplayName = "A hardened host that listens in plaintext on a non-loopback address should not start")]
    public async Task A_host_that_listens_in_the_clear_should_not_start()
    {
        using var host = TestHost.Create(akka => akka.WithRemoting("0.0.0.0", 0, "127.0.0.1").WithHardenedSerialization());

        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => host.StartAsync());

        Assert.Contains("akka.consensus.allow-plaintext", refusal.Message, StringComparison.Ordinal);
    }

    private static ActorSystem System(string config) => ActorSystem.Create("wire", ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        }
        {{config}}
        """));

    /// <summary>Records each time that its property is set.</summary>
    public sealed class Trap
    {
        private string _spring = "";

        internal static List<string> Sprung { get; } = [];

        public string Spring
        {
            get => _spring;
            set
            {
                _spring = value;
                lock (Sprung)
                    Sprung.Add(value);
            }
        }
    }

    private sealed class Writer : ReceiveActor
    {
        public Writer() => ReceiveAny(m => Sender.Tell(Record.Exception(() => Context.System.Serialization.Serialize(m))?.Message ?? ""));
    }

    private sealed class Target : ReceiveActor
    {
        public Target(TaskCompletionSource<object> arrived) => ReceiveAny(m => arrived.TrySetResult(m));
    }
}
