namespace Akka.Consensus.Actors.Seats;

/// <summary>Releases a seat before an unhandled exception ends its process, so that the successor need not wait.</summary>
/// <remarks>
/// The roles and the application's threads still run meanwhile. That is safe, because the hold ends first (rule 6): no message leaves
/// the process, and no write counts after the release. Its session is not closed, so its locks stay held until that expires.
/// </remarks>
internal static class CrashRelease
{
    public static void Arm(KeeperThread keeper)
    {
        AppDomain.CurrentDomain.UnhandledException += Release;
        keeper.Released.ContinueWith(_ => AppDomain.CurrentDomain.UnhandledException -= Release, TaskScheduler.Default);

        void Release(object? sender, UnhandledExceptionEventArgs crash) => keeper.Release(KeeperThread.UrgentReleaseTime);
    }
}
