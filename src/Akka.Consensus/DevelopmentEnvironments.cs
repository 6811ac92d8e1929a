namespace Akka.Consensus;

/// <summary>The environments of a host in which a process may be a group of its own.</summary>
/// <remarks>A deployment can have any name, such as Prod or Staging. So only these two are known not to be one.</remarks>
internal static class DevelopmentEnvironments
{
    /// <summary>How to select one, for messages.</summary>
    public const string Remedy = "For development, set DOTNET_ENVIRONMENT=Development. A test's host may ignore that variable, so call "
        + "UseEnvironment(\"Testing\") on its builder, or set its EnvironmentName.";

    /// <summary>The environment of a process without a host.</summary>
    public static string OfProcess => Environment.GetEnvironmentVariable("DOTNET_ENVIRONMENT") is [_, ..] name ? name : "Production";

    public static bool Include(string environment) => environment.Equals("Development", StringComparison.OrdinalIgnoreCase)
        || environment.Equals("Testing", StringComparison.OrdinalIgnoreCase);

    /// <param name="environment">The host's environment.</param>
    /// <param name="cause">The call or setting that has selected development mode.</param>
    /// <param name="alternative">What to do instead in a deployment.</param>
    /// <exception cref="ConsensusConfigurationException">Development mode must not run in this environment.</exception>
    public static void Require(string environment, string cause, string alternative)
    {
        if (!Include(environment))
        {
            throw new ConsensusConfigurationException($"{cause} cannot be used in the environment {Security.Printable.Text(environment)}, "
                + $"because each replica would grant every lock. It needs the environment Development or Testing. {Remedy} {alternative}");
        }
    }
}
