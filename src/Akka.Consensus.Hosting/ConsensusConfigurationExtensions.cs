using Akka.Hosting;
using Microsoft.Extensions.Configuration;

namespace Akka.Consensus.Hosting;

/// <summary>Reads <see cref="ConsensusOptions"/> from the application's configuration.</summary>
public static class ConsensusConfigurationExtensions
{
    /// <summary>
    /// Starts this node's consensus with the options in a section of the configuration. A list is an array, or a text with commas.
    /// A duration has a unit, as in <c>500ms</c>, or the form <c>hh:mm:ss</c>.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="section">A section whose keys are the properties of <see cref="ConsensusOptions"/>.</param>
    /// <exception cref="ConsensusConfigurationException">The section is empty, a key is unknown, or a value is invalid.</exception>
    public static AkkaConfigurationBuilder WithConsensus(this AkkaConfigurationBuilder builder, IConfiguration section) =>
        builder.WithConsensus(section, _ => { });

    /// <inheritdoc cref="WithConsensus(AkkaConfigurationBuilder, IConfiguration)"/>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="section">A section whose keys are the properties of <see cref="ConsensusOptions"/>.</param>
    /// <param name="configure">Changes the options after they are read, for example to add state machines.</param>
    public static AkkaConfigurationBuilder WithConsensus(this AkkaConfigurationBuilder builder, IConfiguration section,
        Action<ConsensusOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(section);
        ArgumentNullException.ThrowIfNull(configure);
        var options = OptionsBinder.Read(section);
        configure(options);
        HostSetup.Of(builder).Sections.Add((section as IConfigurationSection)?.Path ?? "");
        return builder.WithConsensus(options);
    }
}
