using System.Runtime.Loader;

namespace Akka.Consensus.Seats;

/// <summary>Releases a seat before its process exits or ends with an unhandled exception, so that the successor need not wait.</summary>
/// <remarks>
/// The roles and the application's threads may still run meanwhile. That is safe, because the hold ends first (rule 6): no message leaves
/// the process, and no write counts after the release. Its session is not closed, so its locks stay held until that expires.
/// </remarks>
internal static class ExitRelease
{
    public static void Arm(KeeperThread keeper)
    {
        AppDomain.CurrentDomain.UnhandledException += Release;
        AssemblyLoadContext.Default.Unloading += ReleaseLast;
        keeper.Released.ContinueWith(_ =>
        {
            AppDomain.CurrentDomain.UnhandledException -= Release;
            AssemblyLoadContext.Default.Unloading -= ReleaseLast;
        }, TaskScheduler.Default);

        // Akka's handler of ProcessExit, or the application's, may stop the node gracefully, which needs the seat. Handlers run in the
        // order of their subscription, and Unloading comes just before them.
        void ReleaseLast(AssemblyLoadContext _) => AppDomain.CurrentDomain.ProcessExit += Release;

        void Release(object? sender, EventArgs end)
        {
            if (!keeper.HasGivenUpRelease)
                keeper.Release(KeeperThread.UrgentReleaseTime);
        }
    }
}
