using Akka.Consensus.Files;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>The row that ties a voter's journal to its data directory. Its own form records the <see cref="PluginFormat"/>.</summary>
internal sealed class PluginOwner(PluginEvents events, PluginFormat format, string directory)
{
    /// <summary>The row's persistence id. A role's id has a hyphen, so it cannot be the same.</summary>
    public const string Id = "owner";

    private const long FirstRow = 1;
    private const long UpgradedRow = 2;

    private readonly string _file = Path.Combine(directory, PluginStore.OwnerFile);

    /// <summary>Checks that the voter's rows belong to the directory. A voter without rows is recorded.</summary>
    /// <exception cref="JournalException">The rows belong to another directory, or are missing.</exception>
    public void Claim(string journal, string voter, HighWaterMark mark)
    {
        if (events.Read(Id, FirstRow, UpgradedRow, max: 2) is [var owner, ..])
        {
            if (!File.Exists(_file) || !PluginFormat.BytesOf(owner.Payload).AsSpan().SequenceEqual(File.ReadAllBytes(_file)))
            {
                throw new JournalException($"The journal '{journal}' has rows of the voter '{voter}' that belong to another data directory "
                    + $"than '{directory}'. Another process may be voting with them. Start this voter with its own directory. If "
                    + "that is lost, replace the voter with one that has a new id.");
            }

            format.IsPlain = owner.Payload is byte[];
            return;
        }

        if (mark.Found.Count > 0)
        {
            throw JournalFailures.Damaged(journal,
                $"it has no record of the voter '{voter}', but '{mark.Path}' records that rows were on disk");
        }

        if (!File.Exists(_file))
            PrivateAccess.Write(_file, Guid.NewGuid().ToString("N"));

        // If two directories claim the voter at the same time, the journal's unique index refuses one.
        events.Write(Id, (FirstRow, File.ReadAllBytes(_file)));
        format.IsPlain = true;
    }

    /// <summary>
    /// Changes a journal of release 0.3 to plain bytes. There is an owner's row at every moment, and the older one decides the form. So
    /// after a crash the next call completes the change.
    /// </summary>
    public void Upgrade()
    {
        if (events.Highest(Id) < UpgradedRow)
            events.Write(Id, (UpgradedRow, File.ReadAllBytes(_file)));
        events.Delete(Id, upTo: FirstRow);
        format.IsPlain = true;
    }
}
