using Akka.Configuration;

namespace Akka.Consensus;

/// <summary>The library's defaults: <c>reference.conf</c>.</summary>
internal static class ReferenceConfig
{
    private static readonly Config Parsed =
        ConfigurationFactory.FromResource<ConsensusConfigurationException>("Akka.Consensus.reference.conf");

    public static Config Read() => Parsed;
}
