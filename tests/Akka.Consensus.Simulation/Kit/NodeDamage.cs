namespace Akka.Consensus.Simulation.Kit;

/// <summary>Damages the disk of a <see cref="Node"/>, and heals the node.</summary>
internal static class NodeDamage
{
    extension(Node node)
    {
        /// <summary>Whether it never starts again.</summary>
        public bool IsGone => node.IsLost || node.IsDamaged || node.IsRolledBack;

        /// <summary>The disk is replaced by an empty one. Only while the node is down.</summary>
        public void Wipe()
        {
            node.RequireDown();
            foreach (var role in node.Roles)
                role.Wipe();
        }

        /// <summary>Reverts the journals to an earlier moment. Only while the node is down.</summary>
        /// <param name="moment">The moment.</param>
        /// <param name="withMarks">Whether the high-water marks are reverted too. The loss is then undetectable from this disk.</param>
        /// <returns>The number of events lost.</returns>
        public int GoBack(long moment, bool withMarks = false)
        {
            node.RequireDown();
            return node.Roles.Sum(r => r.Disk.GoBack(moment, withMarks));
        }

        /// <summary>Heals the node, so that it and all its roles run.</summary>
        public void Repair()
        {
            node.Resume();
            node.Start();
            foreach (var role in node.Roles)
            {
                if (role.Core is null)
                    role.Start();
                role.Disk.Unhang();
            }
        }

        private void RequireDown()
        {
            if (node.IsUp)
                throw new InvalidOperationException($"{node.Name} is up");
        }
    }
}
