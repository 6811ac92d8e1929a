using Akka.Consensus.Remoting;
using Akka.Consensus.Serialization;
using Akka.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Restricts what an outside process that can connect to Akka may do.</summary>
public static class HardeningExtensions
{
    /// <summary>
    /// Rejects JSON messages, which let the sender make Akka create objects of any type. Also rejects a node that listens beyond its own
    /// host without mutual TLS, by <c>akka.consensus.tls</c> or Akka's own, unless <c>akka.consensus.allow-plaintext</c> is on. Runs
    /// Akka.Remote in <see cref="UntrustedMode"/>. The application's own messages need their own serializers; its journal may keep JSON.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="trustedSelectionPaths">Paths that other nodes reach by <c>ActorSelection</c>, such as the routees of a group
    /// router. Untrusted mode blocks all others with a warning, except those of Akka's own extensions. It does not affect actor references,
    /// nor paths that are resolved.</param>
    public static AkkaConfigurationBuilder WithHardenedSerialization(this AkkaConfigurationBuilder builder,
        params string[] trustedSelectionPaths)
    {
        ArgumentNullException.ThrowIfNull(trustedSelectionPaths);
        var setup = HostSetup.Of(builder);
        setup.IsHardened = true;
        setup.AddDefaults($"akka.actor.serialization-settings.json.{RefusingSerializer.AllowStored} = on");
        var type = typeof(RefusingSerializer);
        setup.Override(present => new Hocon("")
            .Add("akka.actor.serializers.json", $"{type.FullName}, {type.Assembly.GetName().Name}")
            .Add($"{TransportCheck.Usual}.transport-class", TransportCheck.NeedsOurs(present) ? TcpTransport.ClassName : null).ToConfig()
            .WithFallback(UntrustedMode.With(trustedSelectionPaths.Concat(present.GetStringList("akka.remote.trusted-selection-paths")))));
        return builder;
    }
}
