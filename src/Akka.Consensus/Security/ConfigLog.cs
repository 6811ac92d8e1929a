using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Security;

namespace Akka.Consensus;

/// <summary>With <c>akka.log-config-on-start</c>, Akka logs every value. We log the configuration in its place, without secrets.</summary>
internal static class ConfigLog
{
    private const string Akkas = "akka.log-config-on-start";
    private const string Ours = "akka.log-config-without-secrets-on-start";

    /// <summary>Call it before the ActorSystem is created.</summary>
    /// <returns>The settings that take precedence.</returns>
    public static Config TakeOver(Config system) => system.GetBoolean(Akkas) ? $"{Akkas} = off, {Ours} = on" : Config.Empty;

    /// <exception cref="ConsensusConfigurationException">Nothing has taken over, and Akka logs one of our secrets.</exception>
    public static void Write(ActorSystem system)
    {
        var config = system.Settings.Config;
        if (config.GetBoolean(Ours))
        {
            var settings = config.Leaves()
                .Select(leaf => $"{leaf.Path} = {(Secrets.MayBeSecret(leaf.Path) ? SecretText.Hidden : leaf.Value)}");
            system.ConsensusLog("config").Info("The configuration, without secrets: {0}",
                string.Join(", ", settings.Select(SecretText.Hide)));
        }
        else if (system.Settings.LogConfigOnStart && Secrets.FindGiven(config) is { } key)
        {
            throw new ConsensusConfigurationException($"{Akkas} writes {key} to the log. Turn it off, or pass the configuration through "
                + "Consensus.Identify, which hides secrets. Replace the secret if a log has it already.");
        }
    }
}
