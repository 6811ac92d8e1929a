using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Tls;

namespace Akka.Consensus.Seats;

/// <summary>Admits the peers that write to this process's database. It is the shell of a <see cref="KeyRing"/>. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Its thread ends with Close. The semaphore has no handle.")]
internal sealed class KeyHandshake : TlsHandshake
{
    // Within the 10 s that both sides allow for a connection.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan WithdrawalTime = TimeSpan.FromSeconds(1);

    private readonly ProcessKey _key = new();
    private readonly Lock _gate = new();
    private readonly KeyRing _ring;
    private readonly SeatDatabase _database;
    private readonly SeatSettings _settings;
    private readonly List<(string Key, Socket Socket)> _admitted = [];
    private readonly SemaphoreSlim _wakeUp = new(0);
    private readonly TaskCompletionSource _ended = new();
    private TaskCompletionSource _refreshed = new();
    private SeatRows? _rows;
    private bool _isClosing;

    /// <summary>It uses the database only from <see cref="Start"/> or its first connection on.</summary>
    public KeyHandshake(SeatDatabase database, SeatSettings settings, bool isClient)
    {
        (_database, _settings) = (database, settings);
        _ring = new KeyRing(_key.Fingerprint, BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))), isClient, settings);
    }

    /// <summary>The replicas decide. On loopback, or if they allow plaintext, they publish addresses without TLS.</summary>
    public override bool Covers(Address peer) => peer.Protocol != "akka.tcp";

    /// <summary>Begins to publish this process's key.</summary>
    public void Start()
    {
        lock (_gate)
        {
            if (_rows is not null || _isClosing)
                return;
            var rows = _rows = _database.OpenKeys();
            rows.Thread.Post(() => Run(rows));
        }
    }

    /// <summary>Withdraws the key, and waits briefly for that. Open connections stay.</summary>
    public void Close()
    {
        SeatRows? rows;
        lock (_gate)
            (rows, _isClosing) = (_isClosing ? null : _rows, true);
        if (rows is null)
            return;
        _wakeUp.Release();
        _ended.Task.Wait(WithdrawalTime);
        _ = Task.Run(rows.Thread.Close);
    }

    protected override SslStreamCertificateContext GetOwn()
    {
        Start();
        return WaitUntil(() => _ring.IsPublished) ? _key.Context
            : throw new AuthenticationException($"This process cannot publish its key. {DescribeFailure()}");
    }

    /// <summary>
    /// The key is judged only after the handshake. Two processes that are new to each other must both see the other's key first, because
    /// each then renews its entry, and so proves itself.
    /// </summary>
    protected override string? WhyRefused(X509Certificate2 certificate, X509Certificate2Collection sent, string? host) =>
        ProcessKey.IsClaimedBy(certificate) ? null
        : "it has a certificate of a CA, but this process trusts only the keys in its database. Set akka.consensus.tls on all or none";

    protected override string? WhyNotAdmitted(X509Certificate certificate, Socket socket)
    {
        var (key, shownAt, verdict) = (ProcessKey.FingerprintOf(certificate), JournalHold.Now, KeyVerdict.Open);
        WaitUntil(() =>
        {
            if ((verdict = _ring.Judge(key, shownAt)) == KeyVerdict.Trusted)
            {
                _admitted.RemoveAll(admitted => admitted.Socket.SafeHandle.IsClosed);
                _admitted.Add((key, socket));
            }

            return verdict != KeyVerdict.Open;
        });
        _wakeUp.Release();
        return verdict switch
        {
            KeyVerdict.Trusted => null,
            KeyVerdict.Unknown => "it has no key in this database. Check that both processes use the same database, tables and group",
            _ when DescribeFailure() is { } failure => $"its key cannot be checked. {failure}",
            _ => "its key was not confirmed in time. It cannot write to this database, which is slow, or is a copy of the peer's",
        };
    }

    private string? DescribeFailure()
    {
        lock (_gate)
            return _ring.Failure ?? (_ring.IsPublished ? null : "The database does not respond.");
    }

    /// <param name="condition">Is checked under the gate, now and after each refresh.</param>
    private bool WaitUntil(Func<bool> condition)
    {
        for (var end = JournalHold.Now + Patience; ;)
        {
            Task refreshed;
            lock (_gate)
            {
                if (condition())
                    return true;
                if (_isClosing)
                    return false;
                refreshed = _refreshed.Task;
            }

            _wakeUp.Release();
            if (end - JournalHold.Now is not { Ticks: > 0 } left || !refreshed.Wait(left))
                return false;
        }
    }

    private void Run(SeatRows rows)
    {
        var (runner, outage) = (_database.RunnerFor(rows, _gate), new Episode());
        while (AwaitTurn())
        {
            // A failed statement is no exception. After anything else, the ring has not planned its next attempt.
            if (rows.Thread.Try(() => runner.Run(_ring.Refresh())) is not null)
                rows.Thread.TrySleep(KeyRing.LongestGap);
            Publish();
            var failure = DescribeFailure();
            if (outage.IsDue(JournalHold.Now, failure is not null, _settings.KeyRenewInterval))
            {
                Warn("This process cannot renew its key in the database. Peers that can use the database will refuse it after "
                    + $"{_settings.KeyLifetime.TotalSeconds:0} s. {failure}");
            }
        }

        rows.Thread.Try(() => runner.Run(_ring.Withdraw()));
        _ended.SetResult();
    }

    /// <returns>False if this object is closing.</returns>
    private bool AwaitTurn()
    {
        while (true)
        {
            TimeSpan left;
            lock (_gate)
            {
                if (_isClosing)
                    return false;
                left = _ring.DueAt - JournalHold.Now;
            }

            if (left <= TimeSpan.Zero)
                return true;
            _wakeUp.Wait((int)Math.Min(int.MaxValue, Math.Ceiling(left.TotalMilliseconds)));
        }
    }

    /// <summary>Wakes the waiting handshakes, and closes the connections of expired keys.</summary>
    private void Publish()
    {
        List<(string Key, Socket Socket)> ended;
        TaskCompletionSource refreshed;
        lock (_gate)
        {
            ended = _admitted.FindAll(admitted => admitted.Socket.SafeHandle.IsClosed || !_ring.Trusts(admitted.Key));
            _admitted.RemoveAll(ended.ToHashSet().Contains);
            (refreshed, _refreshed) = (_refreshed, new TaskCompletionSource());
        }

        refreshed.SetResult();
        ended.ForEach(admitted => admitted.Socket.Dispose());
    }
}
