using System.Security.Cryptography.X509Certificates;

namespace Akka.Consensus.Tls;

/// <summary>
/// On Linux, .NET looks into the user's certificate stores for every chain, although we use none of them. It fails if the user has no home
/// directory, as in a container with an arbitrary uid.
/// </summary>
internal static class UserStores
{
    private const string Home = "HOME";

    private static readonly Lock Gate = new();

    /// <summary>
    /// Without a home directory, lets .NET take the root directory, as container runtimes do. .NET remembers where it has first looked, so
    /// the variable is set only for that moment: the application and its child processes keep their environment.
    /// </summary>
    public static void Locate()
    {
        lock (Gate)
        {
            var given = Environment.GetEnvironmentVariable(Home);
            if (!OperatingSystem.IsLinux() || !string.IsNullOrEmpty(given) || HasHomeInPasswd)
                return;
            Environment.SetEnvironmentVariable(Home, "/");
            try
            {
                using var store = new X509Store(StoreName.CertificateAuthority, StoreLocation.CurrentUser, OpenFlags.ReadOnly);
            }
            finally
            {
                Environment.SetEnvironmentVariable(Home, given);
            }
        }
    }

    private static bool HasHomeInPasswd =>
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify) is not ("" or "/");
}
