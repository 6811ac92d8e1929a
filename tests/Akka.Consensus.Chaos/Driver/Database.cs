namespace Akka.Consensus.Chaos.Driver;

/// <summary>PostgreSQL on a Unix socket in the run's folder. A member that is cut off from the others can still write to it.</summary>
internal sealed class Database : IDisposable
{
    private readonly string _folder;

    public Database(string folder)
    {
        _folder = folder;
        Execute("initdb -D postgres -U postgres -A trust --no-sync");
        Execute($"pg_ctl start -D postgres -l postgres.log -o \"-k {folder} -h '' -N 300\"");
    }

    public void Dispose() => Execute("pg_ctl stop -D postgres -m immediate");

    // Debian keeps these programs off PATH, and they refuse to run as root.
    private void Execute(string command) => Network.Shell($"""
        cd '{_folder}'
        for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done
        unshare --map-user=65534 --map-group=65534 {command} > /dev/null
        """);
}
