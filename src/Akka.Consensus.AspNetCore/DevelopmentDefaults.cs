using System.Security.Cryptography;
using System.Text;
using Akka.Configuration;
using Akka.Consensus.Files;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>The defaults of a replica that runs from a project's folder, with a database.</summary>
internal static class DevelopmentDefaults
{
    // It outlasts a short breakpoint. A longer one would keep the locks of a killed replica for too long.
    private static readonly TimeSpan SessionTimeToLive = TimeSpan.FromSeconds(45);

    /// <summary>Empty in a deployment.</summary>
    public static Config For(IHostEnvironment environment, bool isBuild)
    {
        if (!isBuild && !DevelopmentEnvironments.Include(environment.EnvironmentName))
            return Config.Empty;
        var folder = FolderOf(environment);
        var settings = new Hocon("akka.consensus").Add("data-dir", folder);

        // With the witness, a replica that is killed and restarted need not wait for its former session.
        if (environment.IsDevelopment())
            settings.Add("client.session-ttl", SessionTimeToLive).Add("witness-dir", OperatingSystem.IsLinux() ? folder : null);
        return settings.ToConfig();
    }

    /// <summary>The same in each run of a project, because its files prove that a killed replica has exited.</summary>
    private static string FolderOf(IHostEnvironment environment)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{Environment.UserName}/{environment.ContentRootPath}"));
        var folder = Path.Combine(Path.GetTempPath(), $"akka-consensus-{Convert.ToHexStringLower(hash, 0, 8)}");
        try
        {
            // Other users can write to the temporary folder too.
            PrivateAccess.CreateFolder(folder);
            if (!PrivateAccess.IsOpenToOthers(folder) && !OwnFile.IsLink(folder))
                return folder;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The folder has only hints, so a replica starts without it.
        }

        return $"{folder}-{Guid.NewGuid():N}";
    }
}
