// Packages: Akka.Consensus.AspNetCore
using Akka.Consensus;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class UsualJobs
{
    public static async Task MigrateAsync(WebApplication app, Func<CancellationToken, Task> migrateAsync)
    {
        // sample begin
        IReplicatedLocks locks = app.Services.GetRequiredService<IReplicatedLocks>();
        await using (LockHandle held = await locks.Get("migration").AcquireAsync())
            await migrateAsync(held.Lost);                    // such as EF Core's Database.MigrateAsync
        // sample end
    }
}
