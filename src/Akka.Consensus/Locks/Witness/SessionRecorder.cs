using System.Collections.Concurrent;
using System.Text;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Files;
using Akka.Consensus.Internals;
using Akka.Consensus.Locks.Direct;
using Akka.Consensus.Names;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Locks.Witness;

/// <summary>Keeps this process's <see cref="SessionFile"/>, and closes the sessions of its predecessors. Thread-safe.</summary>
/// <remarks>
/// Without a witness directory, only a node that shuts down without a quorum leaves a file, in its data directory.
/// <para>An unlocked file proves an exit, because only the kernel releases the lock: the process takes it before the file has its final
/// name, and never closes the file. A copy proves nothing, because the file records its own <c>FileIdentity</c>.</para>
/// </remarks>
internal sealed class SessionRecorder(ExtendedActorSystem system, ConsensusSettings settings) : IExtension
{
    // Only the kernel may close these. Application code can still run after its ActorSystem has terminated and was collected.
    private static readonly ConcurrentBag<SafeFileHandle> HeldUntilExit = [];

    private readonly Lock _gate = new();
    private readonly string _folder = settings.WitnessDirectory.Length > 0 ? settings.WitnessDirectory
        : settings.NodeId.Value.Length > 0 && DowningCheck.HasOurProvider(system) ? settings.DataDirectory
        : "";

    private (string Path, SafeFileHandle Handle, string Identity)? _locked;
    private volatile SessionFile? _latest;

    /// <summary>The first call closes the predecessors' sessions, so make it as soon as the settings are complete.</summary>
    public static SessionRecorder Of(ActorSystem system) => SystemExtension<SessionRecorder>.Of(system, Create);

    public void Opened(SessionId session, ClientSecret secret)
    {
        _latest = new SessionFile(SessionFile.GivenUp, session, secret, Member: "");
        if (_locked is not var (_, handle, identity))
            return;

        // The disk may hang. No sync is needed, because the proof does not outlast the kernel.
        _ = Task.Run(() => Try(() =>
            RandomAccess.Write(handle, Encoding.UTF8.GetBytes((_latest with { Proof = identity, Member = OwnMember() }).ToLine()), 0)));
    }

    /// <summary>The process has given up all its locks, and takes no more.</summary>
    public void Closed(bool isConfirmed) => Try(() =>
    {
        // If a system terminates without CoordinatedShutdown, Akka.Cluster starts one that nobody awaits. By now the owner may be deleting
        // the folder. The session expires, as after a crash. WhenTerminated would be too late: it may complete during the write.
        if (system.HaveUserActorsStopped())
            return;
        if (!isConfirmed && _latest is { } open && _folder.Length > 0)
            PrivateAccess.Write(SessionFile.NewPath(_folder), open.ToLine());
        if (_locked is { } own)
            File.Delete(own.Path);
    });

    /// <summary>Lets the successor close the session, but only after the exit: work that a stopped actor awaited may still run.</summary>
    public void LeaveAtExit() => Try(() =>
    {
        if (_locked is not null || _latest is not { } open || _folder.Length == 0 || !OperatingSystem.IsLinux())
            return;
        var handle = OwnFile.OpenLocked(SessionFile.NewPath(_folder));
        HeldUntilExit.Add(handle);
        RandomAccess.Write(handle, Encoding.UTF8.GetBytes(open.ToLine()), 0);
    });

    /// <summary>Waits for a write that had begun when the system was aborted.</summary>
    public void WaitForWrite() => _gate.EnterScope().Dispose();

    private SessionRecorder Start()
    {
        Try(ClosePredecessors);
        if (settings.WitnessDirectory.Length > 0)
            Try(LockOwnFile);
        return this;
    }

    private string OwnMember() => DowningCheck.HasOurProvider(system)
        ? ClusterName.OfMember(ClusterName.Of(system), Cluster.Cluster.Get(system).SelfUniqueAddress)
        : "";

    /// <summary>The file gets its final name only when it is locked, because a witness deletes unlocked files.</summary>
    private void LockOwnFile()
    {
        PrivateAccess.CreateFolder(_folder);
        var path = SessionFile.NewPath(_folder);
        var handle = OwnFile.OpenLocked($"{path}.new");
        if (FileIdentity.Of(handle) is not { } identity)
        {
            handle.Dispose();
            File.Delete($"{path}.new");
            throw new IOException(SessionFile.NoProof);
        }

        HeldUntilExit.Add(handle);
        File.Move($"{path}.new", path, overwrite: true);
        _locked = (path, handle, identity);
    }

    private void ClosePredecessors()
    {
        if (SessionFile.FindProven(_folder, Info).ToList() is not [_, ..] exited)
            return;
        var own = system.Provider.DefaultAddress;
        List<Address> contacts = settings.ContactPoints.IsEmpty
            ? [.. settings.PeerNames.Select(peer => own.WithHost(peer.Host).WithPort(peer.Port)), .. settings.SeedNodes]
            : [.. settings.ContactPoints.Select(Address.Parse)];
        if (settings.NodeId.Value.Length > 0)
            contacts.Add(own);
        if ((contacts.Count > 0 && Association.Suits(system)) || settings.IsClientOnly || (settings.IsOutside && !own.HasGlobalScope))
        {
            _ = Task.Run(() => ReportAsync(contacts, exited));
            return;
        }

        Info("The session of the previous process is left to expire. Closing it needs akka.consensus.peers or contact points, and "
            + "plain TCP or akka.consensus.tls.");
        exited.ForEach(file => File.Delete(file.Path));
    }

    /// <summary>Uses a client of its own, because this process may be unable to join until its predecessor is removed.</summary>
    private async Task ReportAsync(List<Address> contacts, List<(string Path, SessionFile Content)> exited)
    {
        var outside = settings.IsOutside ? Client.ClientTransports.Get(system).Transport as Client.OutsideTransport : null;
        using var client = new DirectClient(contacts, settings.ForLocks, outside?.Tls ?? Remoting.TcpTransport.TlsOf(system), Info,
            outside?.Database);
        using var stop = new CancellationTokenSource();
        var reports = Task.WhenAll(exited.Select(file => ExitReport.SendAsync(client.Session, file.Path, file.Content, Info, stop.Token)));
        await Task.WhenAny(reports, system.WhenTerminated).ConfigureAwait(false);
        await stop.CancelAsync().ConfigureAwait(false);
        await client.Session.CloseAsync(settings.LeaveTimeout).ConfigureAwait(false);
    }

    private void Info(string line) => system.ConsensusLog("session").Info("{0}", line);

    private void Try(Action use)
    {
        try
        {
            lock (_gate)
                use();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            system.ConsensusLog("session").Warning(
                "{0} cannot prove that this process has exited, so its session would last for session-ttl. {1}", _folder, failure.Message);
        }
    }

    private static SessionRecorder Create(ExtendedActorSystem system)
    {
        // The extension Consensus has the same settings and check, but a voter's start takes half a second.
        var settings = ConsensusSettings.Create(system.Settings.Config);
        TransportCheck.Require(system);
        return new SessionRecorder(system, settings).Start();
    }
}
